import type { NodeId } from '@samsa/base'
import type { BatchTools, BatchView } from '@samsa/protocol'
import { type DisasterWorld, RECOVERY_TIMEOUT_MS } from './disaster-world.ts'
import type { PartitionChange } from './election-watch.ts'
import { decodeLog, type StoredLog } from './stored-logs.ts'

export const recoveryKinds = {
  eligible: 'election from the ELR',
  all: 'recovery with all replicas',
  timeout: 'recovery after the timeout',
  forced: 'recovery by a manual election',
  unequal: 'recovery among logs of different lengths',
  harmed: 'recovery with a replica that is not intact',
} as const

/** An election of a replica that was in neither the ISR nor the ELR. */
export interface Recovery {
  readonly atMs: number
  /** The logs of the replicas that the controller could choose from in this unclean election. */
  readonly logs: readonly StoredLog[]
}

/**
 * Returns the unclean leader elections among one partition's changes. Throws if the controller should have waited
 * longer before one of them.
 */
export function checkRecoveries(
  world: DisasterWorld,
  changes: readonly PartitionChange[],
  tools: BatchTools,
): Recovery[] {
  const recoveries: Recovery[] = []
  for (const [index, change] of changes.entries()) {
    const { after, atMs, before, brokers } = change
    if (brokers === undefined || before.isr.includes(after.leader)) continue
    // Skip an election that completes a reassignment. It is clean, although the same record adds the new leader to
    // the ISR.
    if (before.leader >= 0 && !after.replicas.includes(before.leader)) continue
    if (before.eligibleLeaderReplicas.includes(after.leader)) {
      world.countEvent(recoveryKinds.eligible)
      continue
    }
    const earlier = changes.slice(0, index)
    const present = new Map<NodeId, StoredLog>()
    for (const id of before.replicas) {
      const batches = batchesTakingPart(change, id)
      if (batches !== undefined) present.set(id, decodeLog(batches, tools))
    }
    const intact = [...present.keys()].filter((id) => isIntact(world, change, earlier, id))
    const logs = [...present.values()]
    if (intact.length < present.size) world.countEvent(recoveryKinds.harmed)
    if (new Set(logs.map(({ endOffset }) => endOffset)).size > 1)
      world.countEvent(recoveryKinds.unequal)
    const ends = [...present].map(([id, { endOffset }]) => `${id} at ${endOffset}`)
    world.trace(`CHECK ${describe(change)}: present ${ends.join(', ')}; intact ${intact.join()}`)
    if (world.forcedElections.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs)) {
      world.countEvent(recoveryKinds.forced)
    } else if (present.size === before.replicas.length) world.countEvent(recoveryKinds.all)
    else {
      ensureWaited(change, earlier, [...present.keys()], intact)
      world.countEvent(recoveryKinds.timeout)
    }
    recoveries.push({ atMs, logs })
  }
  return recoveries
}

function describe({ after, atMs, before, partition }: PartitionChange): string {
  const seconds = (atMs / 1000).toFixed(3)
  return `${partition.name} on ${before.replicas.join()} got leader ${after.leader} at ${seconds} s`
}

/**
 * Returns a replica's batches at the time of an unclean election. Undefined if the replica was unavailable: its
 * broker was fenced or shutting down, or its log directory was removed from `log.dirs`.
 */
function batchesTakingPart(
  { before, brokers, image }: PartitionChange,
  id: NodeId,
): readonly BatchView[] | undefined {
  const { inControlledShutdown, isFenced } = image.cluster.brokers.get(id)!
  if (isFenced || inControlledShutdown) return undefined
  const broker = brokers!.get(id)
  // This broker is down but not yet fenced, so the controller may still treat its replica as a candidate in the
  // unclean election.
  if (broker === undefined) return []
  const assignedId = before.directories[before.replicas.indexOf(id)]!
  const assigned = broker.directories.find((directory) => directory.id === assignedId)
  const found = [assigned ?? [], broker.directories]
    .flat()
    .find(({ hasPartitionDirectory, isConfigured }) => isConfigured && hasPartitionDirectory)
  if (found !== undefined) return found.batches
  const isDropped =
    assigned?.isConfigured === false && assigned.batches.length > 0 && broker.remembersDirectories
  return isDropped && !broker.lostDirectoryIds.includes(assignedId) ? undefined : []
}

/**
 * Whether a replica has no known loss of records. A loss stops counting once the replica has rejoined the ISR or
 * was assigned to the partition again.
 */
function isIntact(
  { losses }: DisasterWorld,
  { atMs, partition }: PartitionChange,
  earlier: readonly PartitionChange[],
  id: NodeId,
): boolean {
  const renewed = earlier.findLast(
    ({ after, before }) =>
      (after.isr.includes(id) && !before.isr.includes(id)) || !before.replicas.includes(id),
  )
  return !losses.some(
    (loss) =>
      loss.nodeId === id &&
      loss.partition === partition &&
      loss.atMs > (renewed?.atMs ?? 0) &&
      loss.atMs < atMs,
  )
}

/** Whether a replica has been in the ISR since a reassignment added it. If not, it has never acknowledged a record. */
function hasBeenInSync(earlier: readonly PartitionChange[], id: NodeId): boolean {
  const added = earlier.findLastIndex(({ before }) => !before.replicas.includes(id))
  return added < 0 || earlier.slice(added).some(({ after }) => after.isr.includes(id))
}

function ensureWaited(
  change: PartitionChange,
  earlier: readonly PartitionChange[],
  present: readonly NodeId[],
  intact: readonly NodeId[],
): void {
  const { atMs, before, partition } = change
  const waitedMs = atMs - earlier.findLast((it) => it.before.leader >= 0)!.atMs
  if (waitedMs < RECOVERY_TIMEOUT_MS) {
    throw new Error(
      `${describe(change)}, without all replicas after only ${waitedMs.toFixed(0)} ms`,
    )
  }
  const absent = before.replicas.filter((id) => !present.includes(id) && hasBeenInSync(earlier, id))
  const needed = present.length + absent.length - partition.minInsyncReplicas + 1
  if (absent.length > 0 && intact.length < needed) {
    throw new Error(
      `${describe(change)}, with ${intact.length} intact replicas instead of ${needed}`,
    )
  }
}
