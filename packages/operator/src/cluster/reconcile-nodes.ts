import { podKind } from '../kube/kinds.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import type { QueryCluster } from './query-cluster.ts'
import { awaitBrokers } from './await-brokers.ts'
import { awaitNodes } from './await-pods.ts'
import { type ClusterPass, type Plans, createStepRunner, type PassWait } from './cluster-pass.ts'
import { drain } from './draining/drain.ts'
import { updateFeatureLevels } from './feature-levels.ts'
import { recordLive } from './live-record.ts'
import { applyLiveSettings } from './live-settings.ts'
import { changeVoters } from './quorum/change-voters.ts'
import { makeQuorumDynamic } from './quorum/dynamic-quorum.ts'
import { unregisterControllers } from './quorum/unregister-controllers.ts'
import { finishRoll, advanceRoll, type RollWait } from './rolling/roll.ts'

/** Updates the running Kafka nodes to match their StrimziPodSets and the spec. Returns undefined once they match. */
export async function reconcileNodes(
  pass: ClusterPass,
  plans: Plans,
  sets: readonly StrimziPodSet[],
  queryCluster: QueryCluster,
): Promise<PassWait | undefined> {
  const { plan } = plans
  const step = createStepRunner(pass)
  const recorded = await step('live settings', () => recordLive(pass, plan, sets))
  // Draining brokers and changing KRaft voters do not wait for pods to be ready, because the node being removed may
  // be the one that is down.
  const drainWait = await step('moves', () => drain(pass, plans, sets, queryCluster))
  await step('unregistering', () => unregisterControllers(pass, plans, sets, queryCluster))
  const votersWait = await step('voters', () => changeVoters(pass, plans, queryCluster))
  if (votersWait?.hasActed === true) return votersWait
  const wait: RollWait | undefined =
    drainWait ??
    (await step('rolling restart', () => advanceRoll(pass, plan, sets, queryCluster))) ??
    step('pods', () => awaitNodes(sets, pass.inventory.observed(podKind))) ??
    (await step('brokers', () => awaitBrokers(plan, queryCluster))) ??
    (await step('rolling restart', () => finishRoll(pass, plan, sets, queryCluster)))
  if (wait !== undefined && wait.isBlocked !== true) return wait
  // Apply dynamic configs even if the rolling restart is blocked: a new min.insync.replicas may unblock it.
  const liveWait = await step('live settings', () =>
    applyLiveSettings(pass, plan, recorded, queryCluster),
  )
  return (
    wait ??
    liveWait ??
    (await step('feature levels', () => updateFeatureLevels(pass, plan, sets, queryCluster))) ??
    votersWait ??
    step('voters', () => makeQuorumDynamic(pass, plans, queryCluster))
  )
}
