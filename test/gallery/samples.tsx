import type { ReactNode } from 'react';
import { Freshness } from '../../src/renderer/ui/freshness.tsx';
import {
  InitialFlag,
  Mark,
  type MarkName,
  markNames,
  Stamp,
  type Tone,
} from '../../src/renderer/ui/mark.tsx';
import { Fix, FixSteps, Note } from '../../src/renderer/ui/notes/note.tsx';
import { text } from '../../src/shared/words/text.ts';

/** Sample text. It is not part of the product, so it is not in the catalogue. */
export const words = {
  title: 'Components',
  prose: 'Every component in every state and theme.',
  dialog: 'Show a dialog',
  dialogText: 'The safe button has the focus; Esc closes; nothing behind it can be reached.',
  names: {
    marks: 'Marks',
    colors: 'Text colors on each background',
    fonts: 'Fonts',
    buttons: 'Buttons',
    stamps: 'Stamps, tags, keys, flag',
    notes: 'Notes',
    fresh: 'Freshness',
  },
  heading: 'Heading',
  labels: 'Label',
  button: 'Save',
  disabled: 'Disabled',
  focused: 'Focused',
  noteTitle: 'km7-a2 cannot join',
  noteText: 'The token CA hash does not match: the initial server was reinstalled.',
  steps: ['Give km7-a2 the token of the new CA.', 'Try the step again.'],
  fix: 'To continue, run muster resume',
} as const;

/** A component and a drawing of all its states. */
export interface Sample {
  readonly name: string;
  readonly draw: () => ReactNode;
}

const tones: readonly Tone[] = ['ink', 'green', 'blue', 'ochre', 'red', 'plum'];
const backgrounds = ['paper', 'sheet', 'sunk', 'selw'] as const;
const noop = () => undefined;
/** A moment long ago, so that it has its day. */
const at = '2026-11-18T16:20:00.000Z';
const atMs = Date.parse(at);

const notes: readonly (readonly [Tone, MarkName])[] = [
  ['red', 'failed'],
  ['ochre', 'waiting'],
  ['green', 'done'],
];

/** All components of `ui/`, each in every state it can have. */
export const samples: readonly Sample[] = [
  {
    name: words.names.marks,
    draw: () =>
      markNames.map((name) => (
        <span key={name} className="row component-mark">
          <Mark name={name} label="" /> <Mark name={name} size={16} label="" /> {text.marks[name]}
        </span>
      )),
  },
  {
    name: words.names.colors,
    draw: () =>
      backgrounds.map((background) => (
        <span key={background} className={`component-background on-${background}`}>
          {tones.map((tone) => (
            <b key={tone} className={`tone-${tone}`}>
              {tone}
            </b>
          ))}
          <span className="muted">ink2</span> <span className="faint">ink3</span>
        </span>
      )),
  },
  {
    name: words.names.fonts,
    draw: () => (
      <>
        <span className="component-title">{words.heading}</span>
        <span className="prose">{words.prose}</span>
        <span>{words.labels}</span>
        <span className="small muted">{words.labels}</span>
        <span className="caption">{words.labels}</span>
        <span className="host">km7-s1</span>
        <span className="mono">10.47.7.11 != 0.0.0.0</span>
      </>
    ),
  },
  {
    name: words.names.buttons,
    draw: () => (
      <>
        <button type="button" className="btn">
          {words.button}
        </button>
        <button type="button" className="btn primary">
          {words.button} <kbd>Enter</kbd>
        </button>
        <button type="button" className="btn danger">
          {words.button} <kbd>B</kbd>
        </button>
        <button type="button" className="btn slim">
          {words.button}
        </button>
        <button type="button" className="btn" disabled>
          {words.disabled}
        </button>
        <button type="button" className="btn component-focus">
          {words.focused}
        </button>
      </>
    ),
  },
  {
    name: words.names.stamps,
    draw: () => (
      <>
        {tones.map((tone) => (
          <Stamp key={tone} tone={tone}>
            {tone} 14:02
          </Stamp>
        ))}
        <span className="tag">F-0412</span>
        <kbd>Ctrl K</kbd>
        <InitialFlag label="" />
      </>
    ),
  },
  {
    name: words.names.notes,
    draw: () => (
      <>
        {notes.map(([tone, mark]) => (
          <Note key={tone} tone={tone} mark={mark} title={words.noteTitle} tag="F-0412">
            <p className="prose">{words.noteText}</p>
            <FixSteps steps={words.steps} />
            <Fix of={{ fix: [{ action: 'resume' }] }} />
          </Note>
        ))}
        <Note tone="ochre" mark="warns" title={words.noteTitle} collapsed onToggle={noop} />
      </>
    ),
  },
  {
    name: words.names.fresh,
    draw: () => (
      <>
        <Freshness
          live={{ connected: true, updatedAtMs: atMs, clockOffsetMs: 0 }}
          takenAt={at}
          nowMs={atMs}
        />
        <Freshness
          live={{ connected: false, updatedAtMs: atMs, clockOffsetMs: 0 }}
          takenAt={at}
          nowMs={atMs + 42_000}
        />
        <Freshness
          live={{ connected: false, updatedAtMs: atMs, clockOffsetMs: 0 }}
          takenAt={null}
          nowMs={atMs + 3000}
        />
      </>
    ),
  },
];
