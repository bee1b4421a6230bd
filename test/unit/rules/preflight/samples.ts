import type { Bundle } from '../../../../src/shared/model/bundle.ts';
import type { Cluster } from '../../../../src/shared/model/cluster.ts';
import type { HostFacts } from '../../../../src/shared/model/facts.ts';
import type { Finding } from '../../../../src/shared/model/finding.ts';
import type { Node } from '../../../../src/shared/model/node.ts';
import { factsScopeOf } from '../../../../src/shared/rules/cluster/host-needs.ts';
import { checkPreflight } from '../../../../src/shared/rules/preflight/preflight.ts';
import type { PreflightInput, PreflightNode } from '../../../../src/shared/rules/preflight/rule.ts';
import { sampleBundle, sampleCluster, sampleFacts, sampleNode } from '../../../support/site-samples.ts';

const gib = 1024 ** 3;

/** A mount that passes all checks. */
export const goodMount: HostFacts['mounts'][number] = {
  path: '/',
  source: '/dev/sda1',
  type: 'ext4',
  options: ['rw', 'relatime'],
  totalBytes: 200 * gib,
  freeBytes: 150 * gib,
};

/** Every path of any distribution and data directory that the tests use. None is a link. */
function pathsOf(cluster: Cluster, node: Node): NonNullable<HostFacts['paths']> {
  const clusters = [
    cluster,
    { ...cluster, dataDir: '/data/rke2' },
    { ...cluster, distribution: 'k3s' as const },
  ];
  return clusters
    .flatMap((each) => factsScopeOf(each, node).paths)
    .map((path) => ({ path, realPath: path, exists: false }));
}

/** A host that passes all checks. Each position has its own IDs and addresses. */
export function goodHost(
  position: number,
  changes: { readonly facts?: Partial<HostFacts>; readonly node?: Partial<Node> } = {},
): PreflightNode {
  const hostname = position <= 3 ? `server-${position}` : `agent-${position}`;
  const address = `192.168.7.${position}`;
  const node = sampleNode(hostname, address, { isInitial: position === 1, ...changes.node });
  const facts = sampleFacts({
    hostname,
    paths: pathsOf(goodCluster(), node),
    machineId: String(position).padStart(32, '0'),
    macAddresses: [`02:00:00:00:00:0${position}`],
    addresses: [
      { interface: 'lo', address: '127.0.0.1', prefix: 8 },
      { interface: 'eth0', address, prefix: 24 },
    ],
    mounts: [goodMount],
    ...changes.facts,
  });
  return { node, facts, error: null };
}

/** A complete bundle for RKE2 with canal on amd64. */
export function goodBundle(changes: Partial<Bundle> = {}): Bundle {
  const names = [
    'sha256sum-amd64.txt',
    'install.sh',
    'rke2.linux-amd64.tar.gz',
    'rke2-images.linux-amd64.tar.zst',
  ];
  const files = names.map((name) => ({
    name,
    sizeBytes: gib / 2,
    sha256: 'a'.repeat(64),
    role: 'other' as const,
    architecture: 'amd64',
  }));
  return sampleBundle({ files, ...changes });
}

/** Three servers and an agent on which an RKE2 cluster can be installed. */
export function goodInput(changes: Partial<PreflightInput> = {}): PreflightInput {
  return {
    cluster: goodCluster(),
    nodes: [goodHost(1), goodHost(2), goodHost(3), goodHost(4)],
    bundle: goodBundle(),
    ...changes,
  };
}

export function goodCluster(changes: Partial<Cluster> = {}): Cluster {
  return sampleCluster({ apiAddress: '192.168.7.100', ...changes });
}

/** The valid input, with changes to the first host. */
export function withFirst(
  changes: Parameters<typeof goodHost>[1],
  input: Partial<PreflightInput> = {},
): PreflightInput {
  return goodInput({ ...input, nodes: [goodHost(1, changes), goodHost(2), goodHost(3), goodHost(4)] });
}

/** The failed checks, as `F130 block server-1`. */
export function problems(input: PreflightInput): readonly string[] {
  return checkPreflight(input)
    .filter(({ severity }) => severity !== 'ok')
    .map(({ rule, severity, subject }) => `${rule} ${severity} ${subject.name}`);
}

/** The findings of one rule that are not `ok`. */
export function findingsOf(input: PreflightInput, rule: string): readonly Finding[] {
  return checkPreflight(input).filter((finding) => finding.rule === rule && finding.severity !== 'ok');
}
