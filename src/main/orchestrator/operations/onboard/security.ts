import { z } from 'zod';
import { MusterError } from '../../../../shared/model/error.ts';
import type { Node } from '../../../../shared/model/node.ts';
import { nameOf } from '../../../../shared/rules/cluster/drain.ts';
import { oneLine } from '../../../../shared/rules/text/plain-text.ts';
import { count } from '../../../../shared/words/grammar.ts';
import { onboardPhaseText, onboardText } from '../../../../shared/words/onboard.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { ObjectApi } from '../../../ports/cluster-api.ts';
import type { CheckResult, ReadOnlyPhase } from '../../engine/phase.ts';
import { connectApi, requireReachable } from '../../phases/leave-cluster.ts';
import { inOneBatch, nodeOf, targetOf } from '../../phases/steps.ts';
import { checkedNodes } from './component-check.ts';
import { type Learner, profileOf } from './profile.ts';
import { LABEL, refusalOf, testPod } from './test-pods.ts';

/** `text` is a clause. */
interface Verdict {
  readonly holds: boolean;
  readonly text: string;
}

type Check = (ctx: CallContext, api: ObjectApi, node: Pick<Node, 'hostname'>) => Promise<Verdict>;

/** An access review changes nothing. Without NodeRestriction or the Node authorizer, one node can read all secrets. */
const checkRbac: Check = async (ctx, api, { hostname }) => {
  const may = async (resourceAttributes: object) => {
    const spec = {
      user: `system:node:${hostname}`,
      groups: ['system:nodes', 'system:authenticated'],
      resourceAttributes,
    };
    const { body } = await api.send(ctx, 'POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', {
      spec,
    });
    return /"allowed":\s*true/.test(body);
  };
  if (await may({ verb: 'list', resource: 'secrets' }))
    return { holds: false, text: 'RBAC allows the node to read all secrets' };
  if (!(await may({ verb: 'get', resource: 'nodes', name: hostname })))
    return { holds: false, text: 'RBAC does not allow the node to read its own Node object' };
  return { holds: true, text: "RBAC limits the node's access" };
};

/** A dry run passes through admission, and creates nothing. The pod's only fault is the host's process namespace. */
const checkPodSecurity: Check = async (ctx, api) => {
  const pod = testPod('muster-admission-test', 'rancher/mirrored-pause:3.6');
  try {
    await api.send(ctx, 'POST', '/api/v1/namespaces/default/pods?dryRun=All', {
      ...pod,
      spec: { ...pod.spec, hostPID: true },
    });
  } catch (error) {
    const refusal = refusalOf(error);
    if (refusal === null) throw error;
    const level = /violates PodSecurity "(\w+)/.exec(refusal)?.[1];
    if (level !== undefined) return { holds: true, text: `Pod Security enforces "${level}"` };
  }
  return { holds: false, text: 'Pod Security is not enforced in the namespace default' };
};

const checkPolicies: Check = async (ctx, api) => {
  const policies =
    (await api.list(ctx, '/apis/networking.k8s.io/v1/networkpolicies', z.object({}), {
      labelSelector: `!${LABEL}`,
    })) ?? [];
  const holds = policies.length > 0;
  return {
    holds,
    text: `the cluster has ${holds ? count(policies.length, 'network policy', 'network policies') : 'no network policies'}`,
  };
};

const kustomizationSchema = z.object({
  metadata: z.object({ name: z.string(), namespace: z.string() }),
  spec: z.object({ decryption: z.object({ provider: z.string() }).optional() }),
  status: z
    .object({
      conditions: z
        .array(z.object({ type: z.string(), status: z.string(), message: z.string().default('') }))
        .default([]),
    })
    .prefault({}),
});

/** Flux reports a missing or wrong key in the Ready condition. Muster never reads a key or a secret. */
const checkDecryption: Check = async (ctx, api) => {
  const all = await api.list(ctx, '/apis/kustomize.toolkit.fluxcd.io/v1/kustomizations', kustomizationSchema);
  const encrypted = (all ?? []).filter(({ spec }) => spec.decryption !== undefined);
  if (encrypted.length === 0) return { holds: false, text: onboardText.notInstalled('SOPS decryption') };
  const failing = encrypted.find(({ status }) =>
    status.conditions.some(
      (one) => one.type === 'Ready' && one.status === 'False' && /decrypt|sops/i.test(one.message),
    ),
  )?.metadata;
  if (failing === undefined) return { holds: true, text: 'Flux reports no decryption error' };
  return {
    holds: false,
    text: oneLine(`Kustomization ${failing.namespace}/${failing.name} cannot decrypt its secrets`),
  };
};

/** By their field in the profile. */
const checks = {
  rbac: checkRbac,
  podSecurity: checkPodSecurity,
  networkPolicies: checkPolicies,
  secretsDecryption: checkDecryption,
} as const;

function runChecks(ctx: CallContext, api: ObjectApi, node: Pick<Node, 'hostname'>) {
  return Promise.all(
    Object.entries(checks).map(async ([field, check]) => ({ field, ...(await check(ctx, api, node)) })),
  );
}

export const learnSecurity: Learner<'security'> = async (ctx, api, tools) => {
  const { via } = requireReachable(await tools.liveCluster(ctx));
  // A check that fails, for example on a broken admission webhook, leaves its field out.
  const results = await Promise.allSettled(
    Object.entries(checks).map(
      async ([field, check]) => [field, (await check(ctx, api, via)).holds] as const,
    ),
  );
  ctx.signal.throwIfAborted();
  return Object.fromEntries(
    results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : [])),
  );
};

const containersSchema = z
  .array(z.object({ securityContext: z.object({ privileged: z.boolean().optional() }).optional() }))
  .default([]);
const podSchema = z.object({
  metadata: z.object({ namespace: z.string(), name: z.string() }),
  spec: z.object({ containers: containersSchema, initContainers: containersSchema }),
});
const SHOWN_PODS = 5;

/** Only listed, because CNIs and storage drivers need the privilege. */
async function describePrivilegedPods(
  ctx: CallContext,
  api: ObjectApi,
  { hostname }: Pick<Node, 'hostname'>,
): Promise<string> {
  const pods = await api.list(ctx, '/api/v1/pods', podSchema, { fieldSelector: `spec.nodeName=${hostname}` });
  const names = (pods ?? [])
    .filter(({ spec }) =>
      [...spec.containers, ...spec.initContainers].some((each) => each.securityContext?.privileged === true),
    )
    .map(({ metadata }) => oneLine(nameOf(metadata)));
  return names.length === 0
    ? 'no privileged pods'
    : `privileged pods: ${onboardText.list(names, SHOWN_PODS)}`;
}

/** @param required the security section of the profile. */
export async function checkNodeSecurity(
  ctx: CallContext,
  api: ObjectApi,
  node: Pick<Node, 'hostname'>,
  required: Readonly<Record<string, boolean | undefined>>,
): Promise<CheckResult> {
  const verdicts = await runChecks(ctx, api, node);
  const unmet = verdicts.find(({ field, holds }) => !holds && required[field] === true);
  if (unmet === undefined) {
    const facts = [...verdicts.map(({ text }) => text), await describePrivilegedPods(ctx, api, node)];
    return { state: 'met', evidence: facts.join('; ') };
  }
  const error = new MusterError(
    'node-failed',
    `The check "${unmet.field}" of the onboarding profile failed: ${unmet.text}.`,
    {
      fix: `Correct this in the cluster, or set "onboarding.security.${unmet.field}" of the cluster to false in the site file.`,
    },
  );
  return { state: 'failed', error };
}

export const checkSecurity: ReadOnlyPhase = {
  kind: 'observe',
  ...onboardPhaseText.security,
  id: 'check-security',
  timeout: { seconds: 120 },
  plan: (desired) =>
    inOneBatch('check-security', checkedNodes(desired), (node) => `Check security on ${node.hostname}`),
  verify: async (ctx, step, tools) => {
    const { desired, clusterAccess } = tools;
    const node = nodeOf(step);
    // Each API server has its own admission settings, so a new server is asked itself.
    const api =
      node.role === 'server'
        ? await clusterAccess.connect(ctx, targetOf(desired, node), desired.cluster)
        : await connectApi(ctx, tools);
    return checkNodeSecurity(ctx, api, node, profileOf(desired).security ?? {});
  },
};
