/** The cases for `__share_group_state`. They have their own cluster, so that share groups do not slow the others down. */
import { BrokerError } from '@samsa/base'
import { allOf } from '@samsa/client'
import type { ShareRecord } from '@samsa/client/share'
import { SHARE_GROUP_STATE } from '@samsa/protocol'
import type { ClusterWorld } from '../../cluster/cluster-world.ts'
import { type DamageCase, listCases, type Outcome, type RunnableCase } from '../cases.ts'
import {
  createDamagedWorld,
  fetchProblems,
  repairAndStart,
  startNodes,
  verify,
} from '../run-case.ts'
import { electFirstNode, type Setup, WITHIN_MS } from '../stopped-cluster.ts'
import {
  createConsumer,
  MAINTENANCE_MS,
  prepareShareCluster,
  resetGroup,
  SHARE_TOPICS,
  type ShareCluster,
  type Unfinished,
} from './share-cluster.ts'

export const STATE_PARTITION: string = `${SHARE_GROUP_STATE}-0`
/** A group that gets no record for this many polls of a second is not served. */
const EMPTY_POLLS_MAX = 5

export type Groups = ShareCluster['unfinished']

/** Lists every damage to the state partition's files, and to the checkpoints, which hold its offsets. */
export async function listShareCases(setup: Setup, seed: number): Promise<RunnableCase[]> {
  const cluster = await prepareShareCluster(setup)
  return listCases(cluster, seed)
    .filter(({ name }) => name.includes(STATE_PARTITION) || /(offset|\*)-checkpoint/.test(name))
    .map((one) => ({
      name: `share ${one.name}`,
      kind: one.kind.name,
      damage: one.damage,
      run: (say) => runShareCase(cluster, one, say),
    }))
}

/** Damages the files of node 1, starts the cluster and checks its share groups. Rejects if a guarantee is broken. */
export function runShareCase(
  cluster: ShareCluster,
  one: DamageCase,
  say?: (line: string) => void,
): Promise<Outcome> {
  const world = createDamagedWorld(one, say)
  const groups = structuredClone(cluster.unfinished)
  return world.simulation.complete(async () => {
    const findings = await verify(world)
    const refusal = await startNodes(world, one)
    if (refusal !== undefined) throw refusal
    await world.awaitHealthy('after the damage', WITHIN_MS)
    await electFirstNode(world, SHARE_TOPICS)
    const wrong = await checkGroups(world, groups)
    // New snapshots and pruning would carry a wrong state to the healthy replicas.
    await world.operator.sleep(3 * MAINTENANCE_MS)
    const problems = await fetchProblems(world)
    world.trace(JSON.stringify({ wrong, problems }))
    if (wrong.length > 0 && !problems.some((it) => it.includes(STATE_PARTITION)))
      throw new Error(`silent loss: ${wrong.join('; ')}; status: ${problems.join('; ')}`)
    if (wrong.length > 0 && findings.length === 0) throw new Error('verify missed the loss')
    if (problems.length > 0 && !one.changes.some(([path]) => path.endsWith('.log')))
      throw new Error(`no segment is damaged, but status reports: ${problems[0]}`)
    if (cluster.role !== 'single') await checkHealthyReplicas(world, groups, problems.length > 0)
    else if (problems.length > 0) await checkRepair(world, groups)
    return problems.length === 0 ? 'intact' : 'reported'
  })
}

/** Stops node 1. If it has reported a problem, also replaces its replica as advised, and lets it lead again. */
export async function checkHealthyReplicas(
  world: ClusterWorld,
  groups: Groups,
  isReported: boolean,
): Promise<void> {
  const node = world.nodes[0]!
  await node.stop()
  const [wrong] = await checkGroups(world, groups)
  if (wrong !== undefined) throw new Error(`on the healthy replicas, ${wrong}`)
  if (!isReported) return
  const { volume } = node.host
  for (const directory of node.directories) volume.removeTree(`${directory}/${STATE_PARTITION}`)
  // The advice is to delete these files once the records are restored.
  for (const path of volume.filePaths())
    if (/(lost-records|\.truncated)$/.test(path)) volume.removeFile(path)
  node.start()
  await world.awaitHealthy('after the replica is replaced', WITHIN_MS)
  await electFirstNode(world, SHARE_TOPICS)
  const [failure] = [...(await checkGroups(world, groups)), ...(await fetchProblems(world))]
  if (failure !== undefined) throw new Error(`after the replica is replaced: ${failure}`)
}

/** Accepts the loss as advised, and resets the groups that have no start offset. All must then get records again. */
async function checkRepair(world: ClusterWorld, groups: Groups): Promise<void> {
  await world.nodes[0]!.stop()
  await repairAndStart(world)
  const offsets = allOf(await world.admin.listShareGroupOffsets([...groups.keys()]))
  for (const [groupId, unfinished] of groups) {
    if (offsets.get(groupId)![0]!.startOffset === null) await resetGroup(world, groupId, 0)
    const wrong = await checkGroup(world, groupId, unfinished)
    if (wrong.includes(notServed(groupId))) throw new Error(`after a repair, ${notServed(groupId)}`)
  }
  const [problem] = await fetchProblems(world)
  if (problem !== undefined) throw new Error(`after a repair: ${problem}`)
}

async function checkGroups(world: ClusterWorld, groups: Groups): Promise<string[]> {
  const checks = [...groups].map(([groupId, unfinished]) => checkGroup(world, groupId, unfinished))
  return (await Promise.all(checks)).flat()
}

const notServed = (groupId: string): string => `${groupId} does not get the last record`

/**
 * Acquires all records of a group, and describes how they differ from its unfinished ones. Accepts one of those, which
 * later checks must not get again, and releases the rest.
 */
export async function checkGroup(
  world: ClusterWorld,
  groupId: string,
  unfinished: Unfinished,
): Promise<string[]> {
  const lastOffset = Math.max(...unfinished.keys())
  const records = new Map<number, ShareRecord>()
  await using consumer = createConsumer(world, groupId)
  try {
    for (let empty = 0; empty < EMPTY_POLLS_MAX && !records.has(lastOffset);) {
      const polled = await consumer.poll(1000)
      for (const record of polled) records.set(record.offset, record)
      if (polled.length === 0) empty++
    }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    world.trace(`${groupId}: ${error.message}`)
  }
  const wrong = [...records.keys()]
    .filter((offset) => !unfinished.has(offset))
    .map((offset) => `${groupId} gets the finished offset ${offset} again`)
  if (!records.has(lastOffset)) return [...wrong, notServed(groupId)]
  for (const [offset, releases] of unfinished) {
    const count = records.get(offset)?.deliveryCount
    if (count === undefined) wrong.push(`${groupId} skips offset ${offset}`)
    else if (count <= releases) wrong.push(`${groupId} has lost deliveries of offset ${offset}`)
  }
  const accepted = records.get(lastOffset - 1) ?? records.get(lastOffset - 2)
  if (accepted !== undefined) {
    const [result] = await consumer.acknowledge([accepted], 'accept')
    if (result!.error === undefined) unfinished.delete(accepted.offset)
    else wrong.push(`${groupId} cannot accept offset ${accepted.offset}`)
  }
  return wrong
}
