import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { CallContext } from '../../../src/main/platform/call-context.ts';
import type { GitServer } from '../git-server.ts';
import type { Lab } from '../lab.ts';
import { hostPaths, labPaths } from '../paths.ts';
import { run } from '../run-command.ts';
import { controllers, ensureFlux } from './build.ts';

const namespace = 'flux-system';
/** So long that only a request makes Flux look for commits. */
const interval = '1h';

/** A Kustomization that reads from the lab's Git server. */
export function kustomizationOf(name: string, path: string): string {
  return stringify({
    apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
    kind: 'Kustomization',
    metadata: { namespace, name },
    spec: { interval, path, prune: true, sourceRef: { kind: 'GitRepository', name: namespace } },
  });
}

/** Runs the real Flux controllers as services on a K3s server. The root Kustomization applies `clusters/edge`. */
export async function startFlux(ctx: CallContext, lab: Lab, server: string, git: GitServer): Promise<void> {
  await run('cp', [
    '-a',
    await ensureFlux(ctx),
    join(hostPaths(labPaths(lab.name), server).root, 'opt/flux'),
  ]);
  const knownHosts = git.host.hostKeys.map(({ publicKey }) => `${git.host.address} ${publicKey.trim()}\n`);
  const metadata = { namespace, name: namespace };
  const objects = [
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata,
      stringData: { identity: await readFile(lab.keyPath, 'utf8'), known_hosts: knownHosts.join('') },
    },
    {
      apiVersion: 'source.toolkit.fluxcd.io/v1',
      kind: 'GitRepository',
      metadata,
      spec: { interval, url: git.url, ref: { branch: 'main' }, secretRef: { name: namespace } },
    },
  ];
  const options = {
    'source-controller': '--storage-path=/var/lib/flux --storage-adv-addr=127.0.0.1:9090',
    'kustomize-controller': '--requeue-dependency=2s',
  };
  const start = (name: (typeof controllers)[number]) =>
    `systemd-run --unit=${name} -p Restart=always -p StateDirectory=flux -E KUBECONFIG=/etc/rancher/k3s/k3s.yaml \
      -E RUNTIME_NAMESPACE=${namespace} /opt/flux/${name} --metrics-addr=0 --health-addr=0 ${options[name]}`;
  await lab.sh(
    server,
    `k3s kubectl create namespace ${namespace}
    k3s kubectl create -f /opt/flux/crds
    k3s kubectl wait --for=condition=Established -f /opt/flux/crds --timeout=120s
    k3s kubectl apply -f - <<'END'
${[...objects.map((object) => stringify(object)), kustomizationOf(namespace, './clusters/edge')].join('---\n')}
END
    ${controllers.map(start).join('\n')}`,
  );
}
