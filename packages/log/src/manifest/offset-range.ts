/** The offsets from `from` up to, but not including, `to`. */
export interface OffsetRange {
  readonly from: number
  readonly to: number
}

/** Lost offsets that may have held the markers of transactions whose earlier records are still in the log. */
export interface UndecidedGap extends OffsetRange {
  /** The first offset of the oldest of those transactions. The last stable offset does not pass it. */
  readonly stableOffset: number
  /** The producers of those transactions; none if the gap `hidesTransactions`. */
  readonly producerIds: readonly number[]
  /** Set if a power failure can explain an only replica's gap. Readers pass it if remote storage has no copy. */
  readonly isUnsynced?: boolean
}

/** The end of a producer's last known batch. */
export interface LastSequence {
  readonly producerId: number
  readonly producerEpoch: number
  readonly lastSequence: number
  readonly lastOffset: number
}

/** Lost offsets whose batches a producer may send again. */
export interface ListedGap extends OffsetRange {
  /** The parts that have not been restored; if absent, all of the gap. */
  readonly missing?: readonly OffsetRange[]
  /** The log end offset when the loss was found. If absent, batches in `missing` do not prove a restore. */
  readonly foundAt?: number | undefined
  /**
   * The producers' last batches in the gap, until the loss is accepted. They are not added to a rebuilt producer state,
   * which would accept the next sequence and so hide the loss from the producer.
   */
  readonly sequences?: readonly LastSequence[] | undefined
  /** Set if other replicas may have kept the batches, and no snapshot has their sequences. */
  readonly lacksSequences?: true | undefined
  /** Set if remote storage had none of them after the loss. */
  readonly isUncopied?: true
  /** Set if it had only those below this offset. A later copy covers the others, but lacks their batches. */
  readonly copiedTo?: number | undefined
  /** The missing parts that lie within an uploaded segment. Remote storage has their offsets, but not their batches. */
  readonly skipped?: readonly OffsetRange[] | undefined
}

/** Whether aborted transactions of unknown producers may have begun in the gap, so that its remote copy must not be read. */
export function hidesTransactions({ producerIds }: UndecidedGap): boolean {
  return producerIds.length === 0
}
