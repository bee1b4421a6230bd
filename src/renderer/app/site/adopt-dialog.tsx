import { useEffect, useRef, useState } from 'react';
import type { Adoption, AdoptRequest } from '../../../shared/contract/adopt.ts';
import type { FleetCluster, FleetNode, FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { LoginChoice } from '../../../shared/contract/hosts.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { ClusterId, SiteId } from '../../../shared/model/ids.ts';
import { isDeleted, isOccupied } from '../../../shared/rules/cluster/lifecycle.ts';
import { plainNameProblem } from '../../../shared/rules/hosts/names.ts';
import { isFullPath } from '../../../shared/rules/text/laptop-paths.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { adoptionChangeLines, adoptText as labels } from '../../../shared/words/adopt.ts';
import { count } from '../../../shared/words/grammar.ts';
import { text } from '../../../shared/words/text.ts';
import type { Connection } from '../../api/connection.ts';
import { Dialog, DialogFooter } from '../../ui/dialog.tsx';
import { Choice, Field } from '../../ui/forms/field.tsx';
import { FindingNote, groupFindings } from '../../ui/notes/finding-note.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { notConnected, useConnection } from '../use-connection.ts';
import { useLogins } from './add-hosts-flow.tsx';

export interface AdoptDialogProps {
  readonly connection: Connection;
  readonly fleet: FleetSnapshot | null;
  /** The read-only cluster to read again; null to adopt one. */
  readonly cluster: FleetCluster | null;
  readonly onManage: (clusterId: ClusterId) => void;
  readonly onVerifyKeys: (nodes: readonly FleetNode[]) => void;
  readonly onClose: () => void;
}

/** A null `siteId` means a new site with the cluster's name. Empty text means that nothing is chosen. */
interface Draft {
  readonly siteId: SiteId | null;
  readonly name: string;
  readonly from: string;
  readonly host: string;
  readonly path: string;
  readonly context: string;
  readonly login: string;
}

function firstDraft(cluster: FleetCluster | null, [site]: FleetSnapshot['sites']): Draft {
  const empty = { host: '', path: '', context: '', login: '' };
  return cluster === null
    ? { ...empty, siteId: site?.id ?? null, name: '', from: 'kubeconfig' }
    : { ...empty, siteId: cluster.siteId, name: cluster.name, from: 'saved' };
}

function requestOf({ siteId, name, from, host, path, context, login }: Draft): AdoptRequest {
  const kubeconfig = { from: 'kubeconfig', path: path.trim(), context: context.trim() || null } as const;
  const overSsh = from === 'server' ? ({ from, host } as const) : ({ from: 'saved' } as const);
  return {
    site: siteId === null ? { newSite: name.trim() } : { siteId },
    name: name.trim(),
    source: from === 'kubeconfig' ? kubeconfig : overSsh,
    login: login === '' ? null : { credential: login },
  };
}

function problemOf({ name, source }: AdoptRequest): string | null {
  const named = plainNameProblem(name);
  if (named !== null) return text.newCluster.problems.name(named);
  if (source.from === 'server' && source.host === '') return labels.chooseServer;
  return source.from === 'kubeconfig' && !isFullPath(source.path) ? labels.enterPath : null;
}

/** Reads a running cluster, and shows what full management still needs. Closing the dialog cancels the reading. */
export function AdoptDialog(props: AdoptDialogProps) {
  const { connection, fleet, cluster, onClose } = props;
  const sites = fleet?.sites ?? [];
  const [draft, setDraft] = useState(() => firstDraft(cluster, sites));
  const { adoption, error, isReading, adopt, forget } = useAdoption(connection, onClose);
  const loginsOf = useLogins(connection, sites);
  if (adoption !== null) return <AdoptionResult {...props} adoption={adoption} />;
  const request = requestOf(draft);
  const problem = problemOf(request);
  const [title, intro, submit] =
    cluster === null
      ? [labels.title, labels.intro, labels.submit]
      : [labels.titleAgain(cluster.name), labels.introAgain, labels.submitAgain];
  return (
    <Dialog
      label={title}
      onClose={onClose}
      head={<h1>{title}</h1>}
      foot={
        <DialogFooter
          message={isReading ? labels.reading : (problem ?? labels.safetyNote)}
          cancelLabel={text.addHosts.cancel}
          onCancel={onClose}
          submitLabel={submit}
          disabled={problem !== null || isReading}
          onSubmit={() => adopt(request)}
        >
          {cluster === null ? null : (
            <button type="button" className="btn" disabled={isReading} onClick={() => forget(cluster.id)}>
              {hasLeftovers(error) ? labels.forgetAnyway : labels.forget}
            </button>
          )}
        </DialogFooter>
      }
    >
      <ErrorNote error={error} />
      <p className="prose">{intro}</p>
      <Fields
        {...props}
        draft={draft}
        logins={draft.siteId === null ? [] : loginsOf(draft.siteId)}
        onDraft={(part) => setDraft((before) => ({ ...before, ...part }))}
      />
    </Dialog>
  );
}

/** Whether forgetting was refused because of files on the hosts. */
function hasLeftovers(error: WireError | null): boolean {
  return error?.code === 'run-mismatch';
}

function useAdoption(connection: Connection, onForgotten: () => void) {
  const [adoption, setAdoption] = useState<Adoption | null>(null);
  const [error, setError] = useState<WireError | null>(null);
  const [isReading, setReading] = useState(false);
  const cancel = useRef<() => void>(undefined);
  useEffect(() => () => cancel.current?.(), []);
  const state = useConnection(connection);
  const onEnd = (failure: unknown) => {
    setReading(false);
    setError(failure === null ? null : toWireError(failure));
  };
  const adopt = (request: AdoptRequest) => {
    if (state.status !== 'open') return setError(notConnected);
    setReading(true);
    setError(null);
    cancel.current = state.client.stream('clusters.adopt', request, { onItem: setAdoption, onEnd }).close;
  };
  const forget = (clusterId: ClusterId) => {
    if (state.status !== 'open') return setError(notConnected);
    state.client.call('clusters.forget', { clusterId, force: hasLeftovers(error) }).then(onForgotten, onEnd);
  };
  return { adoption, error, isReading, adopt, forget };
}

interface FieldsProps extends Pick<AdoptDialogProps, 'fleet' | 'cluster'> {
  readonly draft: Draft;
  readonly logins: readonly LoginChoice[];
  readonly onDraft: (part: Partial<Draft>) => void;
}

function Fields({ fleet, cluster, draft, logins, onDraft }: FieldsProps) {
  const { sites = [], nodes = [] } = fleet ?? {};
  const hosts = nodes.filter((node) => node.siteId === draft.siteId && !isDeleted(node));
  const sources = Object.entries(labels.sources).filter(([from]) => from !== 'saved' || cluster !== null);
  return (
    <div className="new-cluster">
      {cluster !== null ? null : (
        <div className="field-pair">
          <Field
            label={text.newCluster.name}
            value={draft.name}
            onType={(name) => onDraft({ name })}
            mono
            first
          />
          <Choice
            label={text.addHosts.site}
            value={draft.siteId ?? ''}
            onChoose={(id) =>
              onDraft({ siteId: sites.find((site) => site.id === id)?.id ?? null, host: '', login: '' })
            }
            options={[...sites.map(({ id, name }) => [id, visible(name)] as const), ['', labels.newSite]]}
          />
        </div>
      )}
      <Choice
        label={labels.source}
        value={draft.from}
        onChoose={(from) => onDraft({ from })}
        options={sources}
      />
      {draft.from === 'kubeconfig' ? (
        <div className="field-pair">
          <Field label={labels.path} value={draft.path} onType={(path) => onDraft({ path })} mono />
          <Field
            label={labels.context}
            value={draft.context}
            onType={(context) => onDraft({ context })}
            mono
          />
        </div>
      ) : null}
      {draft.from === 'server' ? (
        <>
          <Choice
            label={labels.server}
            value={draft.host}
            onChoose={(host) => onDraft({ host })}
            options={[
              ['', ''],
              ...hosts.map(({ hostname, internalIp }) => [hostname, `${hostname} (${internalIp})`] as const),
            ]}
          />
          <p className="small muted">{labels.serverHint}</p>
        </>
      ) : null}
      {logins.length === 0 ? null : (
        <Choice
          label={labels.login}
          value={draft.login}
          onChoose={(login) => onDraft({ login })}
          options={[
            ['', draft.from === 'kubeconfig' ? labels.noLogin : labels.sameLogin],
            ...logins.map(
              ({ name, user }) => [name, text.addHosts.choice(visible(name), visible(user))] as const,
            ),
          ]}
        />
      )}
    </div>
  );
}

function AdoptionResult({
  fleet,
  adoption,
  onManage,
  onVerifyKeys,
  onClose,
}: AdoptDialogProps & { readonly adoption: Adoption }) {
  const { clusterId, findings } = adoption;
  const cluster = fleet?.clusters.find(({ id }) => id === clusterId);
  const nodes = fleet?.nodes.filter((node) => node.clusterId === clusterId && isOccupied(node.status)) ?? [];
  const isBlocked = findings.some(({ severity }) => severity === 'block');
  return (
    <Dialog
      label={labels.resultTitle}
      onClose={onClose}
      head={<h1>{labels.resultTitle}</h1>}
      foot={
        <DialogFooter
          message={isBlocked ? labels.blocked : labels.ready}
          cancelLabel={text.close}
          onCancel={onClose}
          submitLabel={labels.manage}
          disabled={isBlocked}
          onSubmit={() => onManage(clusterId)}
        >
          {nodes.some(({ connection }) => connection !== 'known') ? (
            <button type="button" className="btn" onClick={() => onVerifyKeys(nodes)}>
              {text.hostKeys.button}
            </button>
          ) : null}
        </DialogFooter>
      }
    >
      {cluster === undefined ? null : (
        <p className="prose">
          {labels.adopted(cluster.name, cluster.version, count(nodes.length, 'node', 'nodes'))}
        </p>
      )}
      {adoptionChangeLines(adoption.changes).map((line) => (
        <p key={line} className="prose">
          {line}
        </p>
      ))}
      <div className="new-cluster">
        {groupFindings(findings).map((group) => (
          <FindingNote
            key={JSON.stringify(group[0])}
            finding={group[0]}
            subjects={group.map(({ subject }) => subject.name)}
          />
        ))}
      </div>
    </Dialog>
  );
}
