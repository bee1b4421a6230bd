import { Component, type ReactNode } from 'react';
import { text } from '../../shared/words/text.ts';
import { Note } from '../ui/notes/note.tsx';

/** Catches rendering errors. The main process is not affected by them. */
export class ErrorBoundary extends Component<
  { readonly children: ReactNode },
  { readonly message: string | null }
> {
  override state = { message: null };

  static getDerivedStateFromError(error: unknown) {
    return { message: error instanceof Error ? error.message : String(error) };
  }

  override render() {
    const { message } = this.state;
    if (message === null) return this.props.children;
    return (
      <main className="message-page">
        <Note tone="red" mark="failed" title={<h1>{text.crashed.title}</h1>}>
          <p className="prose">{text.crashed.message}</p>
          <pre className="mono">{message}</pre>
          <button type="button" className="btn primary" onClick={() => location.reload()}>
            {text.crashed.reload}
          </button>
        </Note>
      </main>
    );
  }
}
