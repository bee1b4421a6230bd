import { useEffect, useRef, useState } from 'react';
import { text } from '../../shared/words/text.ts';
import { isDialogOpen } from '../ui/keyboard.ts';

export function chooseFiles(accept: string, onFiles: (files: readonly File[]) => void): void {
  const input = document.createElement('input');
  input.type = 'file';
  input.accept = accept;
  input.addEventListener('change', () => {
    const files = [...(input.files ?? [])];
    if (files.length > 0) onFiles(files);
  });
  input.click();
}

export interface FileDropProps {
  /** Null while drops are disabled. A dropped file is then ignored, so the browser never navigates to it. */
  readonly onFiles: ((files: readonly File[]) => void) | null;
}

/**
 * Accepts files dropped anywhere in the window, and shows a hint during the drag. Elements that handle drops themselves (terminals)
 * take priority. Drops are ignored while a dialog is open.
 */
export function FileDrop({ onFiles }: FileDropProps) {
  const [over, setOver] = useState(false);
  const handler = useRef(onFiles);
  handler.current = onFiles;
  useEffect(() => {
    const hasFiles = (event: DragEvent) => event.dataTransfer?.types.includes('Files') === true;
    const onOver = (event: DragEvent) => {
      if (!hasFiles(event)) return;
      if (event.defaultPrevented) return setOver(false);
      event.preventDefault();
      const isAccepted = handler.current !== null && !isDialogOpen();
      if (event.dataTransfer !== null) event.dataTransfer.dropEffect = isAccepted ? 'copy' : 'none';
      setOver(isAccepted);
    };
    const onLeave = (event: DragEvent) => {
      if (event.relatedTarget === null) setOver(false);
    };
    const onDrop = (event: DragEvent) => {
      setOver(false);
      if (!hasFiles(event) || event.defaultPrevented) return;
      event.preventDefault();
      if (!isDialogOpen()) handler.current?.([...(event.dataTransfer?.files ?? [])]);
    };
    addEventListener('dragover', onOver);
    addEventListener('dragleave', onLeave);
    addEventListener('drop', onDrop);
    return () => {
      removeEventListener('dragover', onOver);
      removeEventListener('dragleave', onLeave);
      removeEventListener('drop', onDrop);
    };
  }, []);
  if (!over) return null;
  return (
    <div className="drop-overlay">
      <p className="prose">{text.siteFile.drop}</p>
    </div>
  );
}
