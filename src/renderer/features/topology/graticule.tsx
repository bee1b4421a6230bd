import type { ReactNode } from 'react';
import { columns, rows } from './squares.ts';
import './graticule.css';

/** The frame of the canvas, with the grid references that the command palette finds (`#C2`). Screen readers skip them. */
export function Graticule({ children }: { children: ReactNode }) {
  return (
    <div className="neat" data-sheet>
      <div className="grid-columns" aria-hidden="true">
        {columns.map((name) => (
          <span key={name}>{name}</span>
        ))}
      </div>
      <div className="grid-rows" aria-hidden="true">
        {rows.map((name) => (
          <span key={name}>{name}</span>
        ))}
      </div>
      {children}
    </div>
  );
}
