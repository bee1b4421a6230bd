import { describe, expect, test } from 'vitest';
import { profileSchema } from '../../../../src/shared/model/profile.ts';
import { applicationSchema, argoCdState } from '../../../../src/shared/rules/gitops/argocd.ts';
import {
  fluxSourceSchema,
  fluxState,
  kustomizationSchema,
} from '../../../../src/shared/rules/gitops/flux.ts';
import {
  findObstacle,
  learnGitOps,
  type ReconcilerState,
  responsibleFor,
} from '../../../../src/shared/rules/gitops/reconcilers.ts';
import { repositoryAt } from '../../../../src/shared/rules/gitops/repository-url.ts';

const hosts = [{ hostname: 'git-1', internalIp: '10.0.0.9', externalIp: null, sshPort: 22 }];
const url = 'ssh://git@10.0.0.9/srv/fleet.git';
const sha = 'a'.repeat(40);

function flux(name: string, parent: string, spec: object = {}, sourceSpec: object = {}): ReconcilerState {
  const labels = { 'kustomize.toolkit.fluxcd.io/name': parent, 'kustomize.toolkit.fluxcd.io/namespace': 'f' };
  const source = {
    metadata: { namespace: 'f', name: 'git' },
    spec: { url, ref: { branch: 'main' }, ...sourceSpec },
  };
  const kustomization = {
    metadata: { namespace: 'f', name, labels },
    spec: { sourceRef: { kind: 'GitRepository', name: 'git' }, ...spec },
  };
  return fluxState(kustomizationSchema.parse(kustomization), [fluxSourceSchema.parse(source)]);
}

function argo(parts: { metadata?: object; spec?: object; status?: object }): ReconcilerState {
  return argoCdState(
    applicationSchema.parse({
      metadata: { namespace: 'argocd', name: 'nodes', ...parts.metadata },
      spec: {
        source: { repoURL: url, targetRevision: 'main' },
        syncPolicy: { automated: {} },
        ...parts.spec,
      },
      status: parts.status,
    }),
  );
}

const obstacleOf = (state: ReconcilerState, ...others: ReconcilerState[]) =>
  findObstacle(state, 'main', [state, ...others])?.message ?? null;

describe('a commit would not be applied', () => {
  test('if Flux is suspended at the object, its source, a parent or a dependency', () => {
    const suspended = flux('root', 'root', { suspend: true });
    expect(obstacleOf(suspended)).toContain('Kustomization f/root is suspended');
    expect(obstacleOf(flux('a', 'b'), flux('b', 'root'), suspended)).toContain('f/root is suspended');
    expect(obstacleOf(flux('a', 'a', { dependsOn: [{ name: 'root' }] }), suspended)).toContain('f/root');
    expect(obstacleOf(flux('a', 'a', {}, { suspend: true }))).toContain('GitRepository f/git is suspended');
    expect(obstacleOf(flux('a', 'b'), flux('b', 'a'), suspended)).toBeNull();
  });

  test.each([{ branch: 'dev' }, { branch: 'main', tag: 'v1' }, { branch: 'main', commit: sha }, {}])(
    'if Flux follows %j',
    (ref) => expect(obstacleOf(flux('a', 'a', {}, { ref }))).toContain('does not follow branch main'),
  );

  test('if Argo CD syncs by hand, or a parent is paused', () => {
    expect(obstacleOf(argo({}))).toBeNull();
    for (const syncPolicy of [{}, { automated: { enabled: false } }])
      expect(obstacleOf(argo({ spec: { syncPolicy } }))).toContain('has no automated sync');
    const child = argo({ metadata: { annotations: { 'argocd.argoproj.io/tracking-id': 'root:a/b:c/d' } } });
    const root = argo({
      metadata: { name: 'root', annotations: { 'argocd.argoproj.io/skip-reconcile': 'true' } },
    });
    expect(obstacleOf(child, root)).toContain('argocd/root is paused');
  });
});

test('Argo CD has applied a revision only if nothing but pruning is left', () => {
  const applied = (status: string, resources: object[]) =>
    argo({ status: { sync: { status, revision: sha }, resources } }).applied;
  expect(applied('Synced', [])).toEqual([sha]);
  expect(applied('OutOfSync', [{ status: 'OutOfSync' }])).toEqual([]);
  expect(applied('OutOfSync', [{ status: 'OutOfSync', requiresPruning: true }])).toEqual([sha]);
});

test('the object whose path has the edited file must apply the commit too', () => {
  const root = flux('root', 'root', { path: './clusters/edge' });
  const all = [
    root,
    ...['infra', 'infra/storage/', 'infra/stor'].map((path, index) => flux(`k${index}`, 'root', { path })),
  ];
  const namesFor = (file: string) => responsibleFor(file, root, all).map(({ name }) => name);
  expect(namesFor('infra/storage/kustomization.yaml')).toEqual(['root', 'k1']);
  expect(namesFor('base/kustomization.yaml')).toEqual(['root']);
  all.push(flux('twin', 'root', { path: './infra/storage' }));
  expect(namesFor('infra/storage/kustomization.yaml')).toEqual(['root', 'k1', 'twin']);
});

test('Flux has applied a revision once its health check has started', () => {
  const old = 'b'.repeat(40);
  const applied = (type: string, status: string, reason: string, message = '') =>
    fluxState(
      kustomizationSchema.parse({
        metadata: { namespace: 'f', name: 'a' },
        spec: { sourceRef: { kind: 'GitRepository', name: 'git' } },
        status: {
          lastAppliedRevision: `main@sha1:${old}`,
          lastAttemptedRevision: `main@sha1:${sha}`,
          conditions: [{ type, status, reason, message }],
        },
      }),
      [],
    ).applied;
  const running = (id: string) => `Running health checks for revision main@sha1:${id} with a timeout of 5m0s`;
  expect(applied('Healthy', 'Unknown', 'Progressing', running(sha))).toEqual([sha]);
  expect(applied('Ready', 'False', 'HealthCheckFailed')).toEqual([sha]);
  expect(applied('Healthy', 'Unknown', 'Progressing', running(old))).toEqual([old]);
  expect(applied('Healthy', 'False', 'HealthCheckFailed')).toEqual([old]);
  expect(applied('Ready', 'False', 'ReconciliationFailed')).toEqual([old]);
});

describe('learning from the cluster', () => {
  test('finds the root object and its repository', () => {
    expect(learnGitOps([flux('a', 'root'), flux('root', 'root')], hosts)).toEqual({
      repository: { host: 'git-1', path: '/srv/fleet.git', branch: 'main' },
      reconciler: { tool: 'flux', namespace: 'f', name: 'root' },
    });
    expect(repositoryAt('git@Git-1:team/fleet.git', 'main', hosts)?.path).toBe('team/fleet.git');
    expect(learnGitOps([], hosts)).toBeNull();
  });

  test.each([
    'ssh://git@elsewhere/fleet.git',
    'ssh://git@git-1:2222/fleet.git',
    'ssh://git-1@elsewhere/fleet.git',
    'https://user:secret@git-1/fleet.git',
    'ext::sh -c touch% /tmp/x',
    'file:///srv/fleet.git',
    '/srv/fleet.git',
    'ssh://-oProxyCommand=x/fleet.git',
    'git-1:--upload-pack=x',
    "git-1:a';reboot;'",
    'ssh://git-1/srv/../etc',
  ])('takes no repository from %s', (hostile) => expect(repositoryAt(hostile, 'main', hosts)).toBeNull());
});

test.each([
  { repository: { path: String.raw`\\elsewhere\share\fleet.git`, branch: 'main' } },
  { repository: { path: '//elsewhere/share/fleet.git', branch: 'main' } },
  { repository: { path: 'ext::sh', branch: 'main' } },
  { repository: { path: '/fleet.git', branch: '../../config' } },
  { repository: { host: 'git-1', path: '-x', branch: 'main' } },
  { repository: { path: '/a', branch: 'main' }, edit: { action: 'uncomment', file: '../x', line: '{node}' } },
  { repository: { path: '/a', branch: 'main' }, edit: { action: 'uncomment', file: 'x', line: 'a\n{node}' } },
  { reconciler: { tool: 'flux', namespace: 'a', name: '../secrets' } },
  { author: 'A <a@b>\nparent x' },
])('a profile cannot have %j', (gitops) => expect(profileSchema.safeParse({ gitops }).success).toBe(false));
