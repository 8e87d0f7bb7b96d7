import { podKind } from '../kube/kinds.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import type { Ask } from './ask-cluster.ts'
import { awaitBrokers } from './await-brokers.ts'
import { awaitNodes } from './await-pods.ts'
import { type ClusterPass, type Plans, stepperOf, type Wait } from './cluster-pass.ts'
import { drain } from './draining/drain.ts'
import { recordLive } from './live-record.ts'
import { applyLiveSettings } from './live-settings.ts'
import { moveMetadataVersion } from './metadata-version.ts'
import { changeVoters } from './quorum/change-voters.ts'
import { makeQuorumDynamic } from './quorum/dynamic-quorum.ts'
import { finishRoll, rollOn, type RollWait } from './rolling/roll.ts'

/** Brings the running nodes in line with their pod sets and the spec. Returns undefined once they match. */
export async function settleNodes(
  pass: ClusterPass,
  plans: Plans,
  sets: readonly StrimziPodSet[],
  ask: Ask,
): Promise<Wait | undefined> {
  const { plan } = plans
  const step = stepperOf(pass)
  const recorded = await step('live settings', () => recordLive(pass, plan, sets))
  // Draining and voter changes do not wait for pods, because the node being removed may be the one that is down.
  const drainWait = await step('moves', () => drain(pass, plans, sets, ask))
  const votersWait = await step('voters', () => changeVoters(pass, plans, ask))
  if (votersWait?.hasActed === true) return votersWait
  const wait: RollWait | undefined =
    drainWait ??
    (await step('rolling restart', () => rollOn(pass, plan, sets, ask))) ??
    step('pods', () => awaitNodes(sets, pass.inventory.observed(podKind))) ??
    (await step('brokers', () => awaitBrokers(plan, ask))) ??
    (await step('rolling restart', () => finishRoll(pass, plan, sets, ask)))
  if (wait !== undefined && wait.isHeldUp !== true) return wait
  // Apply dynamic configs even if the rolling restart is blocked: a new min.insync.replicas may unblock it.
  const liveWait = await step('live settings', () => applyLiveSettings(pass, plan, recorded, ask))
  return (
    wait ??
    liveWait ??
    (await step('metadata version', () => moveMetadataVersion(pass, plan, ask))) ??
    votersWait ??
    step('voters', () => makeQuorumDynamic(pass, plans, ask))
  )
}
