import { text } from '../../shared/words/text.ts';
import './not-found.css';

export interface NotFoundProps {
  readonly title: string;
  /** Null while loading. Nothing is shown then. */
  readonly message: string | null;
  readonly onLeave: () => void;
}

/** Shown when the URL refers to something that does not exist. */
export function NotFound({ title, message, onLeave }: NotFoundProps) {
  return (
    <main className="not-found" aria-label={title}>
      {message === null ? null : (
        <>
          <p className="prose">{message}</p>
          <button type="button" className="btn" onClick={onLeave}>
            {text.topology.toFleet}
          </button>
        </>
      )}
    </main>
  );
}
