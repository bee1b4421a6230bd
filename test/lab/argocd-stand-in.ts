import { setTimeout } from 'node:timers/promises';
import { stringify } from 'yaml';
import type { GitServer } from './git-server.ts';
import type { Lab } from './lab.ts';

const REFRESH = 'argocd.argoproj.io/refresh';
const POLL_MS = 1000;

const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'applications.argoproj.io' },
  spec: {
    group: 'argoproj.io',
    scope: 'Namespaced',
    names: { kind: 'Application', plural: 'applications' },
    versions: [
      {
        name: 'v1alpha1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
};

/**
 * A stand-in for Argo CD with one Application, argocd/nodes. As documented, it answers the refresh annotation, removes it, and
 * applies the kustomization only with automated sync. It never prunes.
 * @returns a function that stops it.
 */
export async function startArgoCdStandIn(
  lab: Lab,
  server: string,
  { git, path }: { readonly git: GitServer; readonly path: string },
): Promise<() => Promise<void>> {
  const kubectl = (words: string) => lab.sh(server, `k3s kubectl ${words}`);
  const create = (object: object) => kubectl(`create -f - <<'END'\n${stringify(object)}\nEND`);
  await create(definition);
  await kubectl(`wait --for=condition=Established crd/${definition.metadata.name}`);
  await kubectl('create namespace argocd');
  await create({
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'Application',
    metadata: { namespace: 'argocd', name: 'nodes', annotations: { [REFRESH]: 'normal' } },
    spec: { source: { repoURL: git.url, targetRevision: 'main', path }, syncPolicy: { automated: {} } },
  });
  const patch = (body: object) =>
    kubectl(`-n argocd patch application nodes --type merge -p '${JSON.stringify(body)}'`);

  async function reconcile(): Promise<void> {
    const { metadata, spec } = JSON.parse(await kubectl('-n argocd get application nodes -o json'));
    if (metadata.annotations?.[REFRESH] === undefined) return;
    await patch({ metadata: { annotations: { [REFRESH]: null } } });
    const revision = (await git.git('rev-parse main')).trim();
    if (spec.syncPolicy?.automated === undefined)
      return void (await patch({ status: { sync: { status: 'OutOfSync', revision } } }));
    const archive = await git.git(`archive --format=tgz ${revision} | base64 -w0`);
    const script = `cd "$(mktemp -d)"; echo ${archive} | base64 -d | tar xz; k3s kubectl apply -k ${path}`;
    const isApplied = (await lab.exec(server, ['sh', '-ec', script])).code === 0;
    const operationState = { phase: isApplied ? 'Succeeded' : 'Failed', syncResult: { revision } };
    await patch({
      status: { sync: { status: isApplied ? 'Synced' : 'OutOfSync', revision }, operationState },
    });
  }

  let isStopped = false;
  const running = (async () => {
    while (!isStopped) await reconcile().then(() => setTimeout(POLL_MS));
  })();
  return () => {
    isStopped = true;
    return running;
  };
}
