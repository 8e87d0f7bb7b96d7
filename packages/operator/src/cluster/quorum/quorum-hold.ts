/** Determines which node pool changes must be postponed to keep the KRaft quorum safe. */
import type { QuorumDescription } from '@samsa/client'
import type { ClusterInput, ClusterPlan } from '../../model/plan.ts'
import { nodeIdIn, rememberedPools, rememberedVoters } from '../../model/remembered-pools.ts'
import { metadataVolumeOf } from '../../model/volumes.ts'
import { type QueryCluster, readyNodesOf } from '../query-cluster.ts'
import type { ClusterPass } from '../cluster-pass.ts'
import { controllersOf, isQuorumDynamic } from './dynamic-quorum.ts'

/**
 * Postpones removing controllers that are still KRaft voters, and adding controllers until the quorum is known to
 * be dynamic. Returns an empty object if nothing is postponed.
 */
export async function quorumHoldOf(
  pass: ClusterPass,
  { podSets, records }: ClusterInput,
  wanted: ClusterPlan,
  queryCluster: QueryCluster,
): Promise<Partial<ClusterInput>> {
  const present = rememberedVoters(podSets, records)
  const future = new Set(controllersOf(wanted).map(({ podName }) => podName))
  if (present.size === 0 || present.symmetricDifference(future).size === 0) return {}
  const leaving = [...present.difference(future)].map(nodeIdIn)
  const response = await queryCluster(readyNodesOf(pass, 'brokerRole'), async (admin) =>
    (await isQuorumDynamic(admin)) ? admin.describeQuorum() : undefined,
  )
  const quorum = response.ok ? response.value : undefined
  if (quorum === undefined) return { heldVoters: new Set(leaving), isQuorumFixed: true }
  const voting = leaving.filter((id) => quorum.voters.some(({ replicaId }) => replicaId === id))
  const held = isCommitted(quorum) ? voting : leaving
  if (held.length > voting.length) pass.findings.isInProgress = true
  return held.length === 0 ? {} : { heldVoters: new Set(held) }
}

/**
 * Whether the KRaft leader's whole log is committed. DescribeQuorum reports the latest voter set even if it is
 * uncommitted, and a removed voter may be needed until that set is committed.
 */
function isCommitted({ voters, leaderId, highWatermark }: QuorumDescription): boolean {
  const leader = voters.find(({ replicaId }) => replicaId === leaderId)
  return leader !== undefined && highWatermark >= leader.logEndOffset
}

/**
 * Returns, for each node pool whose metadata log cannot move to another volume, the reason. A move changes the
 * log's directory ID, so KRaft would see the node as a different voter.
 */
export async function metadataObstaclesOf(
  pass: ClusterPass,
  { podSets, records }: ClusterInput,
  wanted: ClusterPlan,
  queryCluster: QueryCluster,
): Promise<ReadonlyMap<string, string>> {
  const remembered = rememberedPools(wanted.name, podSets, records)
  const moved = wanted.pools.filter(({ name, spec }) => {
    const before = remembered.get(name)?.storage
    if (before === undefined || !spec.roles.includes('controller')) return false
    return metadataVolumeOf(before).name !== metadataVolumeOf(spec.storage).name
  })
  // KRaft voters change one at a time, so the quorum has every size between its current and its desired size at
  // some point.
  const sizes = [rememberedVoters(podSets, records).size, controllersOf(wanted).length]
  if (moved.length === 0 || Math.min(...sizes) > 2 || Math.max(...sizes) < 2) return new Map()
  const response = await queryCluster(readyNodesOf(pass, 'brokerRole'), isQuorumDynamic)
  if (response.ok && !response.value) return new Map()
  const obstacle =
    'in a quorum of two, a controller may be unable to rejoin as a voter after its metadata log moves to another volume (the move waits until the cluster has one controller, or at least three)'
  return new Map(moved.map(({ name }) => [name, obstacle]))
}
