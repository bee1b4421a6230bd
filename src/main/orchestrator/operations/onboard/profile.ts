import { z } from 'zod';
import {
  type Component,
  type LearnedProfile,
  mergeProfiles,
  type Profile,
} from '../../../../shared/model/profile.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { ClusterApi } from '../../../ports/cluster-api.ts';
import type { Desired, ReadTools } from '../../engine/phase.ts';
import { connectApi } from '../../phases/leave-cluster.ts';

/** The profile of this run: what was learned, with the fields of the site file on top. Available in `plan` too. */
export function profileOf({ cluster, learnedProfile }: Desired): Profile {
  return mergeProfiles(learnedProfile?.profile, cluster.onboarding);
}

/** Reads one section of the profile from the cluster; undefined if the component is not installed. Changes nothing. */
export type Learner<C extends Component> = (
  ctx: CallContext,
  api: ClusterApi,
  tools: ReadTools,
) => Promise<Profile[C]>;

export type Learners = { readonly [C in Component]?: Learner<C> };

const namespaceSchema = z.object({ metadata: z.object({ uid: z.string() }) });

/** The saved profile, or a new one if this cluster has none. It is saved when a run starts. */
export async function learnProfile(
  ctx: CallContext,
  tools: ReadTools,
  learners: Learners,
): Promise<LearnedProfile> {
  const { cluster, learnedProfile } = tools.desired;
  const api = await connectApi(ctx, tools);
  const clusterUid =
    (await api.find(ctx, '/api/v1/namespaces/kube-system', namespaceSchema))?.metadata.uid ?? '';
  if (learnedProfile?.clusterUid === clusterUid) return learnedProfile;
  ctx.progress({ text: `Learning the onboarding profile of ${cluster.name}` });
  const sections = await Promise.all(
    Object.entries(learners).map(async ([name, learn]) => [name, await learn(ctx, api, tools)]),
  );
  return { clusterUid, profile: mergeProfiles(Object.fromEntries(sections)) };
}
