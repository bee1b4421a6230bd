import { renameSync, rmSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { z } from 'zod';
import { createGit } from '../../../src/main/git/create-git.ts';
import { defaultRunOptions, makePlan } from '../../../src/main/orchestrator/engine/make-plan.ts';
import type { ReadTools } from '../../../src/main/orchestrator/engine/phase.ts';
import { reviewPlan } from '../../../src/main/orchestrator/engine/review-plan.ts';
import { activateGitOps } from '../../../src/main/orchestrator/operations/onboard/activate-gitops.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { HostTarget } from '../../../src/main/ports/host-target.ts';
import type { GitSessions } from '../../../src/main/ports/hosts.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { ProfileSection } from '../../../src/shared/model/profile.ts';
import type { Run } from '../../../src/shared/model/run.ts';
import { referenceTo } from '../../../src/shared/rules/site/secret-references.ts';
import { engineHarness } from '../../support/engine-harness.ts';
import { createRepository, createSigningKey, localGitSessions } from '../../support/git-repository.ts';
import { changeOf } from '../../support/node-change.ts';
import { operationOf, rollBackUntilKilled, rollback } from '../../support/rollback-harness.ts';

const FILE = 'nodes/kustomization.yaml';
const ORIGINAL = 'resources:\n  - base.yaml\n  # - a1.yaml\n  # - a2.yaml\n';
const COLLEAGUE = 'Change by a colleague';
const patient = { deadlineMs: 60_000 };

/** The real engine, journal and Git, with a stand-in for Argo CD that syncs when it is asked to refresh. */
function setUp(agents = 1, files: Record<string, string> = { 'nodes/a2.yaml': '' }) {
  const repo = createRepository({ [FILE]: ORIGINAL, 'nodes/a1.yaml': '', ...files });
  const harness = engineHarness({ servers: 1, agents });
  onTestFinished(harness.close);
  const argo = {
    isInstalled: true,
    isAutomated: true,
    isStuck: false,
    failed: '',
    path: '',
    revision: repo.tip(),
  };
  const application = () => ({
    metadata: { namespace: 'argocd', name: 'nodes' },
    spec: {
      source: { repoURL: 'https://git-1/fleet.git', path: argo.path },
      syncPolicy: argo.isAutomated ? { automated: { prune: true } } : {},
    },
    status: {
      sync: { status: 'Synced', revision: argo.revision },
      operationState: { phase: 'Failed', syncResult: { revision: argo.failed } },
    },
  });
  const api = {
    list: async (_: unknown, path: string, item: z.ZodType) =>
      argo.isInstalled && path.endsWith('/applications') ? [item.parse(application())] : null,
    send: async () => {
      if (argo.isAutomated && !argo.isStuck) argo.revision = repo.tip();
    },
  };
  const gitops: ProfileSection<'gitops'> = {
    repository: { host: 'git-1', path: repo.path, branch: 'main' },
    edit: { action: 'uncomment', file: FILE, line: '- {node}.yaml' },
  };
  const { desired } = harness;
  const joining = desired.nodes.filter(({ role }) => role === 'agent');
  Object.assign(desired, {
    cluster: { ...desired.cluster, onboarding: { gitops } },
    changes: joining.map(({ id, hostname }) => changeOf('join', hostname, { nodeId: id })),
    targets: new Map(desired.nodes.map(({ id }) => [id, {}])),
  });
  const server = { isDown: false, isReadOnly: false };
  const openGit: GitSessions['openGit'] = async (ctx, target, request) => {
    if (server.isDown) throw new MusterError('host-unreachable', 'git-1 refused the connection.');
    const session = await localGitSessions.openGit(ctx, target, request);
    const refusal = { read: async () => null, stderr: () => 'This deploy key is read-only.' };
    return server.isReadOnly && request.service === 'git-receive-pack' ? { ...session, ...refusal } : session;
  };
  const secrets = new Map<string, string>();
  const tools: Partial<Record<keyof ReadTools, unknown>> = {
    git: createGit({ hosts: { openGit }, targetOf: () => ({}) as HostTarget }),
    readSecrets: async () => secrets,
    vault: { redact: (text: string) => text.replaceAll('known-secret', '(redacted)') },
    liveCluster: async () => ({ isReachable: true, via: desired.nodes[0], nodes: [] }),
    clusterAccess: { connect: async () => api },
  };
  harness.addTools(tools);
  const operation = operationOf([activateGitOps]);
  const content = () => repo.git('show', `main:${FILE}`);
  const run = (options = {}) => harness.run(operation, { ...patient, ...options });
  const review = (skip = new Map<string, string>()) => {
    const options = { ...defaultRunOptions, skip };
    const plan = makePlan({ operation, desired, findings: [], madeAt: '', options });
    return reviewPlan(rootContext(), plan, operation, harness.toolsFor({ id: 'run-plan' } as Run));
  };
  return { repo, harness, argo, server, secrets, gitops, operation, content, run, review };
}

describe('the plan of a GitOps activation', () => {
  test('has no secret that the vault knows', async () => {
    const { plan } = await setUp(1, {
      [FILE]: 'resources:\n  - known-secret.yaml\n  # - a1.yaml\n',
    }).review();
    expect(plan.diffs?.[0]?.diff).toContain('- (redacted).yaml');
  });

  test('has the masked diff of each node that is not enabled yet, and pushes nothing', async () => {
    const { repo, review } = setUp(2, { [FILE]: 'key: hunter2\nresources:\n  # - a1.yaml\n  - a2.yaml\n' });
    const { plan, blockers } = await review();
    expect(plan.diffs).toEqual([
      {
        stepId: 'activate-gitops/a1',
        title: `Enable a1: commit to branch main of git-1:${repo.path}`,
        diff: expect.stringContaining(' key: (hidden)\n resources:\n-  # - a1.yaml\n+  - a1.yaml'),
      },
    ]);
    expect([blockers, repo.subjects()]).toEqual([[], [COLLEAGUE]]);
  });

  test.each<[string, (setting: ReturnType<typeof setUp>) => unknown]>([
    ['The Git server is unreachable', ({ server }) => Object.assign(server, { isDown: true })],
    ['This deploy key is read-only', ({ server }) => Object.assign(server, { isReadOnly: true })],
    ['has no automated sync', ({ argo }) => Object.assign(argo, { isAutomated: false })],
    ['has no line "# - a1.yaml" to uncomment', ({ repo }) => repo.push({ [FILE]: 'resources: []\n' })],
    [
      'The signing key is not a private',
      ({ gitops, secrets }) => [
        Object.assign(gitops, { signingKey: referenceTo('key') }),
        secrets.set('key', 'x'),
      ],
    ],
  ])('is blocked by "%s", unless the phase is skipped', async (fact, cause) => {
    const setting = setUp();
    cause(setting);
    const { plan, blockers } = await setting.review();
    expect(blockers).toMatchObject([
      { rule: 'F410', severity: 'block', fact: expect.stringContaining(fact), fix: [expect.any(String)] },
    ]);
    expect(plan.findings).toEqual(blockers);
    expect((await setting.review(new Map([['activate-gitops', 'by hand']]))).blockers).toEqual([]);
  });
});

describe('GitOps activation', () => {
  test('commits for each node, and a rollback reverts only those commits', async () => {
    const { repo, harness, argo, operation, content, run } = setUp(2);
    const {
      status,
      run: { id },
    } = await run();
    expect([status, argo.revision]).toEqual(['done', repo.tip()]);
    expect(harness.journal.steps(id)[0]?.output).toMatch(/^unsigned commit/);
    repo.push({ [FILE]: `${content()}  - theirs.yaml\n` });
    expect((await rollback(harness, id, operation)).status).toBe('rolled-back');
    expect([content(), argo.revision]).toEqual([`${ORIGINAL}  - theirs.yaml\n`, repo.tip()]);
    expect(repo.subjects()).toEqual([
      ...['Revert "Enable node a1"', 'Revert "Enable node a2"', COLLEAGUE],
      ...['Enable node a2', 'Enable node a1', COLLEAGUE],
    ]);
  });

  test.each(['committed', 'pushed'])('makes one commit and one revert when killed at "%s"', async (point) => {
    const { repo, harness, argo, operation, content } = setUp();
    const dies = (passed: string) => passed === point;
    const id = await harness.runUntilKilled(operation, dies, patient);
    expect((await harness.resume(id, operation)).status).toBe('done');
    await rollBackUntilKilled(harness, id, operation, { dies });
    expect((await rollback(harness, id, operation)).status).toBe('rolled-back');
    expect([repo.subjects().length, content(), argo.revision]).toEqual([3, ORIGINAL, repo.tip()]);
  });

  test('does not revert the same edit by a colleague', async () => {
    const { repo, harness, operation } = setUp();
    const id = await harness.runUntilKilled(operation, (point) => point === 'committed', patient);
    repo.push({ [FILE]: ORIGINAL.replace('# ', '') });
    expect((await harness.resume(id, operation)).status).toBe('done');
    expect((await rollback(harness, id, operation)).status).toBe('rolled-back');
    expect(repo.subjects()).toEqual([COLLEAGUE, COLLEAGUE]);
  });

  test('edits again if another push came first', async () => {
    const { repo, content, run } = setUp();
    const crash = (point: string) => {
      if (point === 'committed' && repo.subjects().length === 1)
        repo.push({ [FILE]: `# Theirs\n${ORIGINAL}` });
    };
    expect((await run({ crash })).status).toBe('done');
    expect(content()).toBe(`# Theirs\n${ORIGINAL.replace('# ', '')}`);
  });

  test('gives up if another push comes first every time, and overwrites none', async () => {
    const { repo, run } = setUp();
    const crash = (point: string) => point === 'committed' && repo.push({ other: repo.tip() });
    expect((await run({ crash })).error?.message).toContain('the branch changed during each of 5 attempts');
    expect(repo.subjects()).toEqual(Array(6).fill(COLLEAGUE));
  });

  test('stops at a protected branch, and a rollback then has nothing to revert', async () => {
    const { repo, harness, operation, run } = setUp();
    repo.hook('update', 'echo main is protected; exit 1');
    const { error, run: failed } = await run();
    expect(error?.message).toMatch(
      /The Git server rejected the push to branch main of \S+ main is protected/,
    );
    expect((await rollback(harness, failed.id, operation)).status).toBe('rolled-back');
    expect(repo.subjects()).toEqual([COLLEAGUE]);
  });

  test('signs the commit and its revert, and says so', async () => {
    const { repo, harness, gitops, secrets, operation, run } = setUp();
    const { privateKey, trust } = createSigningKey(repo.root);
    gitops.signingKey = referenceTo('key');
    secrets.set('key', privateKey);
    const { id } = (await run()).run;
    expect(harness.journal.steps(id)[0]?.output).toMatch(/^signed commit \w+ is in branch main/);
    await rollback(harness, id, operation);
    expect(harness.journal.steps(id)[0]?.output).toMatch(/^reverted by signed commit/);
    expect(repo.git(...trust, 'log', '--format=%G?', 'main')).toBe('G\nG\nN\n');
    repo.git(...trust, 'verify-commit', 'main', 'main~');
  });

  test('fails if the server accepts the push but drops the commit', async () => {
    const { repo, run } = setUp();
    repo.hook('post-receive', 'read old new ref; git update-ref $ref $old');
    expect((await run()).error?.message).toMatch(
      /accepted commit \w+, but branch main of \S+ does not have it/,
    );
  });

  test('is not done while an older revision is applied', async () => {
    const { argo, run } = setUp();
    argo.isStuck = true;
    expect((await run({ deadlineMs: 4000 })).error?.message).toContain('argocd/nodes to apply commit');
  });

  test('fails at a commit that cannot be applied, and waits again once Git has a correction', async () => {
    const { repo, harness, argo, operation, run } = setUp();
    argo.isStuck = true;
    const failing = (point: string) => {
      if (point === 'pushed') argo.failed = repo.tip();
    };
    const { error, run: failed } = await run({ crash: failing });
    expect(error?.message).toContain('argocd/nodes cannot apply commit');
    repo.push({ 'nodes/a1.yaml': '# Corrected\n' });
    const resumed = harness.resume(failed.id, operation);
    await expect.poll(() => harness.journal.steps(failed.id)[0]?.status).toBe('waiting');
    argo.revision = repo.tip();
    expect((await resumed).status).toBe('done');
  });

  test.each([
    ['automated sync is off', { isAutomated: false }, 'has no automated sync'],
    ['the cluster follows another repository', { revision: 'a'.repeat(40) }, 'which is not in branch main'],
    ['the configuration of one node is missing', {}, 'refer to nodes/a2.yaml, which is not in'],
  ])('pushes nothing if %s', async (_, state, message) => {
    const { repo, argo, run } = setUp(2, {});
    Object.assign(argo, state);
    expect((await run()).error?.message).toContain(message);
    expect(repo.subjects()).toEqual([COLLEAGUE]);
  });

  test('pushes nothing to a learned repository, and suggests it for the site file', async () => {
    const { repo, harness, gitops, run } = setUp();
    const profile = { gitops: { repository: gitops.repository } };
    Object.assign(harness.desired, { learnedProfile: { clusterUid: 'a', profile } });
    delete gitops.repository;
    expect((await run()).error?.fix?.[0]).toContain(
      `repository: {host: "git-1", path: "${repo.path}", branch: "main"}`,
    );
    expect(repo.subjects()).toEqual([COLLEAGUE]);
  });

  test('needs a reconciler in the site file if no path contains the file', async () => {
    const { repo, argo, gitops, run } = setUp();
    argo.path = 'overlays/edge';
    expect((await run()).error?.fix?.[0]).toContain('onboarding.gitops.reconciler');
    expect(repo.subjects()).toEqual([COLLEAGUE]);
    gitops.reconciler = { tool: 'argocd', namespace: 'argocd', name: 'nodes' };
    expect((await run()).status).toBe('done');
  });

  test('does not take a match in another list for the edit', async () => {
    const { run } = setUp(1, { [FILE]: `monitored:\n  - a1.yaml\n${ORIGINAL}` });
    expect((await run()).error?.message).toContain('is ambiguous');
  });

  test('fails without GitOps only if the profile requires it', async () => {
    const { argo, gitops, run } = setUp();
    argo.isInstalled = false;
    gitops.edit = undefined;
    expect((await run()).status).toBe('unchanged');
    gitops.required = true;
    expect((await run()).error?.message).toContain('requires Flux or Argo CD');
  });

  test('commits to a USB stick without waiting, and continues a rollback once the stick is back', async () => {
    const { repo, harness, argo, gitops, operation, content, run } = setUp();
    argo.isAutomated = false;
    Object.assign(gitops, { reconcile: false, repository: { path: repo.path, branch: 'main' } });
    const { id } = (await run()).run;
    renameSync(repo.path, `${repo.path}.away`);
    expect((await rollback(harness, id, operation)).error?.message).toContain('no bare Git repository');
    renameSync(`${repo.path}.away`, repo.path);
    expect((await rollback(harness, id, operation)).status).toBe('rolled-back');
    expect([repo.subjects().length, content()]).toEqual([3, ORIGINAL]);
  });
});

describe('the rollback of a GitOps activation', () => {
  test('stops at a conflict, and continues after it is resolved by hand', async () => {
    const { repo, harness, operation, content, run } = setUp();
    const { id } = (await run()).run;
    repo.push({ [FILE]: content().replace('a1.yaml', 'a1.yaml # keep') });
    expect((await rollback(harness, id, operation)).error?.message).toContain(
      'conflicts with a later commit',
    );
    repo.push({ [FILE]: ORIGINAL });
    expect((await rollback(harness, id, operation)).status).toBe('rolled-back');
    expect(repo.subjects()).toHaveLength(4);
  });

  test('stops while the Git server is down, and continues once it is back', async () => {
    const { harness, server, operation, content, run } = setUp();
    const { id } = (await run()).run;
    server.isDown = true;
    expect(await rollback(harness, id, operation)).toMatchObject({
      status: 'needs-attention',
      error: { message: 'a1: The Git server is unreachable: git-1 refused the connection.' },
    });
    server.isDown = false;
    expect((await rollback(harness, id, operation)).status).toBe('rolled-back');
    expect(content()).toBe(ORIGINAL);
  });

  test('stops if the line was quoted', async () => {
    const { repo, harness, operation, content, run } = setUp();
    const { id } = (await run()).run;
    repo.push({ [FILE]: content().replace('a1.yaml', '"a1.yaml"') });
    expect((await rollback(harness, id, operation)).error?.message).toContain('changed how it names a1');
  });

  test('stops if the file was moved, and continues after the commit that it suggests', async () => {
    const { repo, harness, operation, run } = setUp();
    const { id } = (await run()).run;
    repo.inClone('pull', repo.path, 'main');
    repo.inClone('mv', FILE, 'moved.yaml');
    repo.push({});
    const { error } = await rollback(harness, id, operation);
    expect(error?.message).toContain('moved or deleted the file');
    const trailers = [...JSON.stringify(error?.fix).matchAll(/--trailer \\"(.+?)\\"/g)].map(
      ([, line]) => line,
    );
    const commit = repo.git(
      'commit-tree',
      '-p',
      'main',
      '-m',
      `Disable\n\n${trailers.join('\n')}`,
      'main^{tree}',
    );
    repo.git('update-ref', 'refs/heads/main', commit.trim());
    expect((await rollback(harness, id, operation)).status).toBe('rolled-back');
  });

  test('does not report success if a rewritten history hides the commit', async () => {
    const { repo, harness, operation, run } = setUp();
    const { id } = (await run()).run;
    const identity = ['-m', 'Squashed', 'main^{tree}'];
    repo.git('update-ref', 'refs/heads/main', repo.git('commit-tree', ...identity).trim());
    expect((await rollback(harness, id, operation)).error?.message).toContain('the history was rewritten');
  });

  test('finds the commit of a run that was resumed with another edit rule', async () => {
    const { repo, harness, gitops, operation } = setUp(1, { 'values.yaml': 'nodes: []\n' });
    repo.hook('pre-receive', 'exit 1');
    const { id } = (await harness.run(operation, patient)).run;
    rmSync(`${repo.path}/hooks/pre-receive`);
    gitops.edit = { action: 'add', file: 'values.yaml', list: 'nodes', entry: '{node}' };
    expect((await harness.resume(id, operation)).status).toBe('done');
    expect((await rollback(harness, id, operation)).status).toBe('rolled-back');
    expect([repo.subjects().length, repo.git('show', 'main:values.yaml')]).toEqual([3, 'nodes: []\n']);
  });
});
