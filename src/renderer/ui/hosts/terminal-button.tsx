import { text } from '../../../shared/words/text.ts';
import './terminal-button.css';

export interface TerminalButtonProps {
  readonly hostname: string;
  readonly onOpen: () => void;
}

export function TerminalButton({ hostname, onOpen }: TerminalButtonProps) {
  const label = text.fleetTools.terminalOn(hostname);
  return (
    <button type="button" className="terminal-button mono" aria-label={label} title={label} onClick={onOpen}>
      &gt;_
    </button>
  );
}
