/** Chooses which of a broker's replicas to move next off the volumes that are being removed. */
import { partitionNameOf, type TopicPartition } from '@samsa/base'
import type { LogDirectory } from '@samsa/client'

/** Maximum concurrent moves between log directories on one broker. */
export const COPIES_MAX = 10

export interface NextCopies {
  readonly copies: readonly (TopicPartition & { readonly path: string })[]
  /**
   * The number of replicas still in the log directories that are being removed, including replicas that are being
   * copied out.
   */
  readonly left: number
  /** The name of a partition that does not fit in any remaining log directory. */
  readonly unplaceable: string | undefined
}

/** Assigns each replica to the log directory with the most free space; ties go to the one with the fewest replicas. */
export function nextCopies(
  directories: readonly LogDirectory[],
  leavingPaths: readonly string[],
): NextCopies {
  const leaving = directories.filter(({ path }) => leavingPaths.includes(path))
  const staying = directories.filter((one) => !leaving.includes(one) && one.errorCode === 0)
  const held = leaving.flatMap(({ replicas }) => replicas.filter(({ isFuture }) => !isFuture))
  const sizes = new Map(held.map((replica) => [partitionNameOf(replica), replica.sizeBytes]))
  const targets = staying.map(({ path, usableBytes, replicas }) => {
    const coming = replicas.filter(({ isFuture }) => isFuture)
    const dueBytes = coming.reduce(
      (sum, copy) => sum + Math.max((sizes.get(partitionNameOf(copy)) ?? 0) - copy.sizeBytes, 0),
      0,
    )
    const roomBytes = usableBytes < 0 ? Number.MAX_SAFE_INTEGER : usableBytes
    return { path, coming, count: replicas.length, roomBytes: roomBytes - dueBytes }
  })
  const inProgress = new Set(targets.flatMap(({ coming }) => coming.map(partitionNameOf)))
  const copies: NextCopies['copies'][number][] = []
  let unplaceable: string | undefined
  for (const replica of held.filter((one) => !inProgress.has(partitionNameOf(one)))) {
    if (inProgress.size + copies.length >= COPIES_MAX) break
    const [target] = targets.toSorted(
      (one, other) => other.roomBytes - one.roomBytes || one.count - other.count,
    )
    if (target === undefined || target.roomBytes <= replica.sizeBytes) {
      unplaceable ??= partitionNameOf(replica)
      continue
    }
    target.roomBytes -= replica.sizeBytes
    target.count++
    copies.push({ topic: replica.topic, partition: replica.partition, path: target.path })
  }
  return { copies, left: held.length, unplaceable }
}
