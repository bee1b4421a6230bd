import { type FormEvent, useEffect, useState } from 'react';
import type { Template } from '../../../../shared/model/cluster.ts';
import { toleranceOf } from '../../../../shared/rules/cluster/quorum.ts';
import { builtInTemplates, templateOf } from '../../../../shared/rules/placement/template.ts';
import { text } from '../../../../shared/words/text.ts';
import type { TopologyStore } from '../../../stores/view/topology-store.ts';
import type { Canvas } from '../canvas/canvas.ts';
import type { TopologyRequests } from '../requests.ts';
import { draftTemplate } from './draft-edits.ts';

export interface TemplatesProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  readonly requests: TopologyRequests;
}

/** Lists the built-in templates and those that the user saved. */
export function Templates({ canvas, store, requests }: TemplatesProps) {
  const [saved, setSaved] = useState<readonly Template[]>([]);
  const [naming, setNaming] = useState(false);
  const [deleted, setDeleted] = useState<Template | null>(null);
  const load = () => requests.templates().then((loaded) => setSaved((before) => loaded ?? before));
  // biome-ignore lint/correctness/useExhaustiveDependencies: loads once per connection.
  useEffect(() => void load(), [requests]);
  const words = text.topology.templates;
  const own = templateOf(canvas.hosts, '');
  return (
    <section className="templates" aria-label={words.title}>
      <h2 className="caption">{words.title}</h2>
      {naming ? (
        <SaveAsForm
          onName={(name) => {
            setNaming(false);
            setDeleted(null);
            void requests.saveTemplate({ ...own, name }).then(load);
          }}
        />
      ) : null}
      <ul>
        {builtInTemplates.map((template) => (
          <li key={template.name}>
            <StartButton template={template} onStart={() => draftTemplate(store, canvas, template)} />
          </li>
        ))}
        {saved.map((template) => (
          <li key={template.name} className="row">
            <StartButton template={template} onStart={() => draftTemplate(store, canvas, template)} />
            <button
              type="button"
              className="link small"
              aria-label={words.delete(template.name)}
              title={words.delete(template.name)}
              onClick={() =>
                void requests.deleteTemplate(template.name).then((isDeleted) => {
                  if (isDeleted) setDeleted(template);
                  return load();
                })
              }
            >
              ×
            </button>
          </li>
        ))}
      </ul>
      {deleted === null ? null : (
        <p className="small row" role="status">
          {words.deleted(deleted.name)}
          <button
            type="button"
            className="link small"
            onClick={() => {
              setDeleted(null);
              void requests.saveTemplate(deleted).then(load);
            }}
          >
            {words.restore}
          </button>
        </p>
      )}
      <button
        type="button"
        className="link small"
        disabled={own.servers === 0}
        aria-expanded={naming}
        onClick={() => setNaming(!naming)}
      >
        {words.saveAs}
      </button>
    </section>
  );
}

function StartButton({ template, onStart }: { template: Template; onStart: () => void }) {
  const { name, servers, agents } = template;
  const words = text.topology.templates;
  return (
    <button type="button" className="template" title={words.shape(servers, agents)} onClick={onStart}>
      <b>{name}</b>
      <span className="muted small">{words.tolerance(toleranceOf(servers))}</span>
    </button>
  );
}

function SaveAsForm({ onName }: { onName: (name: string) => void }) {
  const words = text.topology.templates;
  const onSubmit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const name = new FormData(event.currentTarget).get('name');
    if (typeof name === 'string' && name.trim() !== '') onName(name.trim());
  };
  return (
    <form className="row save-as" onSubmit={onSubmit}>
      {/* biome-ignore lint/a11y/noAutofocus: the user opened this field to type a name. */}
      <input name="name" aria-label={words.name} placeholder={words.name} maxLength={60} autoFocus />
      <button type="submit" className="btn slim">
        {words.save}
      </button>
    </form>
  );
}
