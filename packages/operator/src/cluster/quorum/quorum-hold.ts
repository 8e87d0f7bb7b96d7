/** What a plan has to leave as it is for the sake of the quorum. */
import type { QuorumDescription } from '@samsa/client'
import type { ClusterInput, ClusterPlan } from '../../model/plan.ts'
import { nodeIdIn, rememberedPools, rememberedVoters } from '../../model/remembered-pools.ts'
import { metadataVolumeOf } from '../../model/volumes.ts'
import { type Ask, readyNodesOf } from '../ask-cluster.ts'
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

/** By the pools' names, why a metadata log cannot go to another volume: there it would be that of another voter. */
export async function metadataObstaclesOf(
  pass: ClusterPass,
  { podSets, records }: ClusterInput,
  wanted: ClusterPlan,
  ask: Ask,
): Promise<ReadonlyMap<string, string>> {
  const remembered = rememberedPools(wanted.name, podSets, records)
  const moved = wanted.pools.filter(({ name, spec }) => {
    const before = remembered.get(name)?.storage
    if (before === undefined || !spec.roles.includes('controller')) return false
    return metadataVolumeOf(before).name !== metadataVolumeOf(spec.storage).name
  })
  // Voters change one at a time, so the quorum has each size between these two for a while.
  const sizes = [rememberedVoters(podSets, records).size, controllersOf(wanted).length]
  if (moved.length === 0 || Math.min(...sizes) > 2 || Math.max(...sizes) < 2) return new Map()
  const answer = await ask(readyNodesOf(pass, 'brokerRole'), isQuorumDynamic)
  if (answer.ok && !answer.value) return new Map()
  const obstacle =
    'one of two voters may not get its vote back once its metadata log has moved (it moves when there is one controller, or at least three)'
  return new Map(moved.map(({ name }) => [name, obstacle]))
}
