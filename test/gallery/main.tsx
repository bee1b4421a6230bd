import '../../src/renderer/app/styles.ts';
import { useState } from 'react';
import { createRoot } from 'react-dom/client';
import { themes } from '../../src/renderer/stores/view/view-store.ts';
import { Dialog } from '../../src/renderer/ui/dialog.tsx';
import { text } from '../../src/shared/words/text.ts';
import { samples, words } from './samples.tsx';
import './gallery.css';

/** Every component in every state, with the three themes side by side. */
function Gallery() {
  const [asking, setAsking] = useState(false);
  return (
    <>
      <main className="components" aria-label={words.title} data-region="list">
        <header>
          <h1>{words.title}</h1>
          <span className="muted">{words.prose}</span>
          <span className="push" />
          <button type="button" className="btn" onClick={() => setAsking(true)}>
            {words.dialog}
          </button>
        </header>
        <div className="component-themes">
          {themes.map((theme) => (
            <section key={theme} data-theme={theme} aria-label={text.themes[theme]}>
              {samples.map(({ name, draw }) => (
                <div key={name} className="component">
                  <h2 className="caption">{name}</h2>
                  <div className="component-states">{draw()}</div>
                </div>
              ))}
            </section>
          ))}
        </div>
      </main>
      {asking ? (
        <Dialog
          label={words.dialog}
          onClose={() => setAsking(false)}
          head={<h1>{words.dialog}</h1>}
          foot={
            <>
              <button type="button" className="btn" data-first onClick={() => setAsking(false)}>
                {text.close}
              </button>
              <button type="button" className="btn danger" onClick={() => setAsking(false)}>
                {text.rollback.title('km7')}
              </button>
            </>
          }
        >
          <p className="prose dialog-text">{words.dialogText}</p>
        </Dialog>
      ) : null}
    </>
  );
}

const root = document.getElementById('root');
if (root === null) throw new Error('the page has no root element');
createRoot(root).render(<Gallery />);
