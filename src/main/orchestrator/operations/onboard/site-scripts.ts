import { MusterError } from '../../../../shared/model/error.ts';
import { withCliHint } from '../../../../shared/model/fix.ts';
import type { Node } from '../../../../shared/model/node.ts';
import type { ProfileSection, SiteScript } from '../../../../shared/model/profile.ts';
import { dataPathsOf, traitsOf } from '../../../../shared/rules/cluster/distributions.ts';
import { maskLogLine } from '../../../../shared/rules/text/mask-log.ts';
import { visible } from '../../../../shared/rules/text/plain-text.ts';
import { siteScriptText as text } from '../../../../shared/words/site-scripts.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { SecretVault, StreamRedactor } from '../../../ports/secrets.ts';
import { siteScriptCommand } from '../../../ports/site-script-command.ts';
import { interruptible } from '../../engine/pause.ts';
import {
  type ChangingPhase,
  type Desired,
  type ReadTools,
  type Step,
  timeoutMsOf,
  type WriteTools,
} from '../../engine/phase.ts';
import { requireReachable } from '../../phases/leave-cluster.ts';
import {
  allApplied,
  applyEach,
  changedNodes,
  clusterStep,
  inOneBatch,
  targetOf,
} from '../../phases/steps.ts';
import { checkedNodes, joiningNodes } from './component-check.ts';

const PARALLEL_HOSTS = 20;
const SECONDS_PER_SCRIPT = 300;
/** The laptop's timeout must come first, because it gives the better message. */
const HOST_GRACE_SECONDS = 10;
const KEPT_LENGTH = 16_384;
const SHOWN_LINES = 20;
const SHOWN_LINE_LENGTH = 300;
/** As `visible` shows it. With each color, grep also sends `[K`, and tput sends `(B`. */
const colorCode = /\[U\+001B\](?:\[[\d;:]*[mK]|\(B)/g;

/** A list in the site file, and the id of the phase that runs it. */
interface Stage {
  readonly id: string;
  readonly list: keyof ProfileSection<'scripts'>;
}

export const preValidationScripts = scriptsPhase({ id: 'pre-scripts', list: 'preValidation' });
export const postValidationScripts = scriptsPhase({ id: 'post-scripts', list: 'postValidation' });

/** Not a read-only phase: a script can do anything, and read-only phases also run in a dry run and at every resume. */
function scriptsPhase(stage: Stage): ChangingPhase {
  return {
    kind: 'change',
    // Scripts are checks, so the cluster does not count as changed.
    changes: 'laptop',
    ...text[stage.list],
    id: stage.id,
    timeout: (desired) => ({ seconds: defaultSeconds(stage, desired) }),
    plan: (desired) =>
      scriptsOf(stage, desired).flatMap(({ name, runOn }) =>
        runOn === 'server'
          ? clusterStep(`${stage.id}.${name}`, text.step(name, text.anyServer))
          : inOneBatch(`${stage.id}.${name}`, hostsOf(stage, desired), (node) =>
              text.step(name, node.hostname),
            ),
      ),
    verify: async (_ctx, step, tools) => {
      const evidence = resultOf(step, tools);
      return evidence === ''
        ? { state: 'pending', waitingFor: 'the script', reason: 'it has not passed yet' }
        : { state: 'met', evidence };
    },
    preview: async (_ctx, batch, { desired }) =>
      batch.map((step) => ({
        nodeId: step.nodeId,
        would: 'change',
        text: text.preview(scriptOf(stage, step, desired).name, step.node?.hostname ?? text.anyServer),
        diff: null,
      })),
    run: (ctx, batch, tools) =>
      applyEach(batch, PARALLEL_HOSTS, async (step) =>
        tools.runData.save(step.id, await runScript(interruptible(ctx), stage, step, tools)),
      ),
    rollback: {
      // A node that is rolled back and joins again must be checked again. The checks before the first change stay valid.
      planUndo: () =>
        stage.list === 'postValidation'
          ? { action: 'restore' }
          : { action: 'keep', description: text.preValidation.undo },
      isUndone: async (_ctx, step, tools) =>
        resultOf(step, tools) === ''
          ? { state: 'met', evidence: 'the script runs again if the run is resumed' }
          : { state: 'pending', waitingFor: 'the result to be discarded', reason: 'it is still saved' },
      undo: async (_ctx, batch, { runData }) => {
        for (const { id } of batch) runData.save(id, '');
        return allApplied(batch);
      },
    },
  };
}

/** Only from the site file, which the user has accepted. Any tenant of the cluster can influence the learned profile. */
function scriptsOf({ list }: Stage, { cluster }: Desired): readonly SiteScript[] {
  return cluster.onboarding?.scripts?.[list] ?? [];
}

/** Never a member that is only checked again. A host that other tooling joins may not exist before its join. */
function hostsOf({ list }: Stage, desired: Desired) {
  return list === 'preValidation'
    ? changedNodes(desired, 'join-servers', 'join-agents')
    : joiningNodes(desired);
}

function scriptOf(stage: Stage, step: Step, desired: Desired): SiteScript {
  const script = scriptsOf(stage, desired).find(
    ({ name }) => step.id.split('/')[0] === `${stage.id}.${name}`,
  );
  if (script === undefined) throw new Error(`step ${step.id} has no script`);
  return script;
}

function defaultSeconds(stage: Stage, desired: Desired): number {
  return SECONDS_PER_SCRIPT * scriptsOf(stage, desired).length;
}

/** Empty until the script has passed. */
function resultOf({ id }: Step, { runData }: ReadTools): string {
  return runData.read(id) ?? '';
}

function variablesOf(node: Node | null, desired: Desired): Record<string, string> {
  const { name, distribution } = desired.cluster;
  return {
    MUSTER_CLUSTER: name,
    MUSTER_NODES: checkedNodes(desired)
      .map(({ hostname }) => hostname)
      .join(' '),
    ...(node === null
      ? { KUBECONFIG: traitsOf(distribution).kubeconfigFile }
      : { MUSTER_NODE: node.hostname }),
  };
}

/** @returns the evidence. @throws MusterError with the script's last lines if it fails or times out. */
async function runScript(ctx: CallContext, stage: Stage, step: Step, tools: WriteTools): Promise<string> {
  const { desired, vault } = tools;
  const { cluster } = desired;
  const { name, script } = scriptOf(stage, step, desired);
  const host = step.node ?? requireReachable(await tools.liveCluster(ctx)).via;
  const writer = await tools.hosts.writer(ctx, targetOf(desired, host));
  // The vault redacts only the secrets that it has opened, and a script on a server can read the token.
  vault.open({ kind: 'cluster-token', id: cluster.id });
  const output = new OutputTail(vault);
  const ended = Promise.withResolvers<void>();
  const limitMs = timeoutMsOf(stage.id, desired) ?? defaultSeconds(stage, desired) * 1000;
  const command = siteScriptCommand({
    script,
    variables: variablesOf(step.node, desired),
    kubectl: dataPathsOf(cluster.distribution, cluster.dataDir).kubectl,
    limitSeconds: Math.ceil(limitMs / 1000) + HOST_GRACE_SECONDS,
    ended: ended.promise,
    onOutput: (chunk) => output.add(chunk),
  });
  const { exitCode, stderr } = await writer
    .exec(ctx, command)
    .catch((error: unknown) => {
      const reason: unknown = ctx.signal.reason;
      if (!(reason instanceof MusterError) || reason.code !== 'deadline') throw error;
      const options = { fix: text.timeoutFix(stage.id), detail: output.lastLines().join('\n'), cause: error };
      throw new MusterError('deadline', text.timedOut(name, host.hostname), options);
    })
    .finally(ended.resolve);
  output.add(Buffer.from(stderr));
  const lines = output.lastLines();
  ctx.log.info(
    [`The script ${name} ended on ${host.hostname} with exit code ${exitCode}.`, ...lines].join('\n'),
  );
  if (exitCode === 0) return text.passed(name, lines.at(-1) ?? '');
  throw new MusterError('node-failed', text.failed(name, host.hostname, exitCode), {
    detail: lines.join('\n'),
    fix: [withCliHint(text.failedFix(text[stage.list].title), `add \`--skip ${stage.id}=REASON\``)],
  });
}

/** The end of a script's output. Secrets are removed before anything is cut, because half of a secret would not be recognized. */
class OutputTail {
  readonly #vault: SecretVault;
  readonly #redactor: StreamRedactor;
  readonly #decoder = new TextDecoder();
  #text = '';
  #isCut = false;

  constructor(vault: SecretVault) {
    this.#vault = vault;
    this.#redactor = vault.createStreamRedactor();
  }

  add(chunk: Buffer): void {
    const all = this.#text + this.#redactor.push(this.#decoder.decode(chunk, { stream: true }));
    this.#isCut ||= all.length > KEPT_LENGTH;
    this.#text = all.slice(-KEPT_LENGTH);
  }

  /** Ends the output. Colors are removed, and other control characters are made visible. */
  lastLines(): readonly string[] {
    const plain = visible(this.#text + this.#redactor.flush()).replace(colorCode, '');
    // A color code may have split a secret.
    return this.#vault
      .redact(plain)
      .split('\n')
      .slice(this.#isCut ? 1 : 0)
      .filter((line) => line.trim() !== '')
      .slice(-SHOWN_LINES)
      .map((line) => maskLogLine(line).slice(0, SHOWN_LINE_LENGTH));
  }
}
