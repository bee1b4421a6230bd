import { useEffect, useState } from 'react';
import type { About } from '../../../shared/contract/app.ts';
import { text } from '../../../shared/words/text.ts';
import type { Connection } from '../../api/connection.ts';
import { useConnection } from '../use-connection.ts';
import './about-page.css';

export interface AboutPageProps {
  readonly about: About | null;
  readonly connection: Connection;
}

export function AboutPage({ about, connection }: AboutPageProps) {
  const licenses = useLicenses(connection);
  const labels = text.about;
  return (
    <main className="about" aria-label={labels.title}>
      <section data-region="about">
        <h1>{labels.title}</h1>
        <p className="prose">{labels.description}</p>
        <dl>
          <dt className="small muted">{text.empty.version}</dt>
          <dd>{about?.version}</dd>
          <dt className="small muted">{text.empty.database}</dt>
          <dd className="mono">{about?.databasePath}</dd>
          <dt className="small muted">{text.empty.user}</dt>
          <dd>{about?.user}</dd>
          <dt className="small muted">{text.empty.network}</dt>
          <dd>{text.empty.noNetwork}</dd>
        </dl>
        <p className="prose">{labels.closing}</p>
      </section>
      <section aria-label={labels.licenses} data-region="licences">
        <h2>{labels.licenses}</h2>
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll it. */}
        <pre className="mono" tabIndex={0}>
          {licenses ?? labels.loading}
        </pre>
      </section>
    </main>
  );
}

function useLicenses(connection: Connection): string | null {
  const [licenses, setLicenses] = useState<string | null>(null);
  const state = useConnection(connection);
  useEffect(() => {
    if (state.status !== 'open') return;
    state.client.call('app.licenses', {}).then(
      ({ text: all }) => setLicenses(all),
      (error: unknown) => setLicenses(error instanceof Error ? error.message : String(error)),
    );
  }, [state]);
  return licenses;
}
