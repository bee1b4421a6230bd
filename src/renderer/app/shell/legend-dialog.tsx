import { text } from '../../../shared/words/text.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { InitialFlag, Mark, markNames, Stamp } from '../../ui/mark.tsx';
import './legend-dialog.css';

const colors = ['ink', 'green', 'blue', 'ochre', 'red', 'plum'] as const;

export function LegendDialog({ onClose }: { readonly onClose: () => void }) {
  const labels = text.legendDialog;
  return (
    <Dialog
      label={labels.title}
      onClose={onClose}
      head={<h1>{labels.title}</h1>}
      foot={
        <button type="button" className="btn" data-first onClick={onClose}>
          {labels.close} <kbd>Esc</kbd>
        </button>
      }
    >
      <p className="prose dialog-text">{labels.intro}</p>
      <div className="legend-dialog">
        <section>
          <h2 className="caption">{labels.marks}</h2>
          <ul>
            {markNames.map((name) => (
              <li key={name}>
                <Mark name={name} label="" /> {text.marks[name]}
              </li>
            ))}
            <li>
              <InitialFlag label="" /> {labels.initial}
            </li>
            <li>
              <Stamp tone="ink">14:02</Stamp> {labels.stamp}
            </li>
            {labels.signs.map(([sign, meaning]) => (
              <li key={sign}>
                <span aria-hidden="true">{sign}</span> {meaning}
              </li>
            ))}
          </ul>
        </section>
        <section>
          <h2 className="caption">{labels.keys}</h2>
          <dl>
            {labels.keyList.map(([keys, meaning]) => (
              <div key={meaning}>
                <dt>
                  {keys.map((key) => (
                    <kbd key={key}>{key}</kbd>
                  ))}
                </dt>
                <dd>{meaning}</dd>
              </div>
            ))}
          </dl>
          <h2 className="caption">{labels.colors}</h2>
          <ul>
            {colors.map((color) => (
              <li key={color} className={`tone-${color}`}>
                <i className="swatch" /> {labels.colorNames[color]}
              </li>
            ))}
          </ul>
        </section>
      </div>
    </Dialog>
  );
}
