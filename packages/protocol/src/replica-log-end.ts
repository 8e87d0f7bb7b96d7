import type { LeaderEpoch, Offset } from '@samsa/base'

/** The end position of a replica's log. */
export interface ReplicaLogEnd {
  /** The last leader epoch in the log; −1 if the log is empty or its epochs are lost. */
  readonly lastEpoch: LeaderEpoch
  /**
   * The log end offset; −1 if the replica has no log, as on a new disk before the partition has a leader to copy
   * from.
   */
  readonly logEndOffset: Offset
  /** False if the broker knows that the replica has lost records, as on a new disk. */
  readonly isIntact: boolean
}

/**
 * Selects the most complete replicas: those with the highest last leader epoch and, among them, the highest log end
 * offset. A log without epochs (emptied by retention, or with a lost epoch checkpoint) is compared by its end
 * offset alone. Replicas that are known to have lost records come last; otherwise the input order is kept.
 */
export function mostCompleteReplicas<Replica extends { readonly log: ReplicaLogEnd | undefined }>(
  replicas: readonly Replica[],
): Replica[] {
  const logs = replicas.flatMap(({ log }) => log ?? [])
  const lastEpoch = Math.max(...logs.map((log) => log.lastEpoch))
  const contenders = logs.filter((log) => log.lastEpoch === lastEpoch || log.lastEpoch < 0)
  const endOffset = Math.max(...contenders.map(({ logEndOffset }) => logEndOffset))
  const best = replicas.filter(
    ({ log }) => log !== undefined && contenders.includes(log) && log.logEndOffset === endOffset,
  )
  return best.sort((a, b) => Number(b.log!.isIntact) - Number(a.log!.isIntact))
}
