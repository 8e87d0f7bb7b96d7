/** What a plan has to leave as it is for the sake of the quorum. */
import type { QuorumDescription } from '@samsa/client'
import type { ClusterInput, ClusterPlan, PoolPlan } from '../../model/plan.ts'
import { nodeIdIn, type RememberedPool, rememberedVoters } from '../../model/remembered-pools.ts'
import { metadataVolumeOf } from '../../model/volumes.ts'
import { type Ask, type Broker, readyNodesOf } from '../ask-cluster.ts'
import type { ClusterPass } from '../cluster-pass.ts'
import { controllersOf, isQuorumDynamic } from './dynamic-quorum.ts'

/** Controllers stay while they vote, and come only to a quorum that is known to be dynamic. Empty where nothing is held. */
export async function quorumHoldOf(
  pass: ClusterPass,
  { podSets, records }: ClusterInput,
  wanted: ClusterPlan,
  ask: Ask,
): Promise<Partial<ClusterInput>> {
  const present = rememberedVoters(podSets, records)
  const future = new Set(controllersOf(wanted).map(({ podName }) => podName))
  if (present.size === 0 || present.symmetricDifference(future).size === 0) return {}
  const leaving = [...present.difference(future)].map(nodeIdIn)
  const answer = await ask(readyNodesOf(pass, 'brokerRole'), async (admin) =>
    (await isQuorumDynamic(admin)) ? admin.describeQuorum() : undefined,
  )
  const quorum = answer.ok ? answer.value : undefined
  if (quorum === undefined) return { heldVoters: new Set(leaving), isQuorumFixed: true }
  const voting = leaving.filter((id) => quorum.voters.some(({ replicaId }) => replicaId === id))
  const held = isCommitted(quorum) ? voting : leaving
  if (held.length > voting.length) pass.findings.isUnderWay = true
  return held.length === 0 ? {} : { heldVoters: new Set(held) }
}

/** The leader tells the voters of its newest record. Until that is committed, one that it has removed may be needed. */
function isCommitted({ voters, leaderId, highWatermark }: QuorumDescription): boolean {
  const leader = voters.find(({ replicaId }) => replicaId === leaderId)
  return leader !== undefined && highWatermark >= leader.logEndOffset
}

/** Why the pool's metadata log cannot go to another volume: there it would be that of another voter. */
export async function metadataObstacleOf(
  wanted: ClusterPlan,
  { spec }: PoolPlan,
  before: RememberedPool | undefined,
  ask: Ask,
  brokers: readonly Broker[],
): Promise<string | undefined> {
  if (before?.storage === undefined || !spec.roles.includes('controller')) return undefined
  const isMoved = metadataVolumeOf(before.storage).name !== metadataVolumeOf(spec.storage).name
  if (!isMoved || controllersOf(wanted).length !== 2) return undefined
  const answer = await ask(brokers, isQuorumDynamic)
  if (answer.ok && !answer.value) return undefined
  return 'one of two voters may not get its vote back once its metadata log has moved (add a controller first)'
}
