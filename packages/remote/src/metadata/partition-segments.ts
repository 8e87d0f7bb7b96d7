import type { Offset, Uuid } from '@samsa/base'
import type { RemotePartition } from '../segments/types.ts'
import type { MetadataEvent, SegmentUpdate } from './events.ts'
import { DeletionState, type RemoteSegment, SegmentState } from './types.ts'

const { COPY_STARTED, COPY_FINISHED, DELETE_STARTED, DELETE_FINISHED } = SegmentState

/** Whether Apache Kafka applies an update record with the state `to`. A state may repeat, as after a retry. */
function isValidUpdate(from: SegmentState, to: SegmentState): boolean {
  if (to === COPY_FINISHED) return from === COPY_STARTED || from === COPY_FINISHED
  if (to === DELETE_STARTED) return from !== DELETE_FINISHED
  return to === DELETE_FINISHED && from === DELETE_STARTED
}

interface FinishedSegments {
  readonly segments: readonly RemoteSegment[]
  /** For each segment, the highest end offset among it and those before it. */
  readonly reach: readonly number[]
}

/** What the metadata topic says about one partition. It outlives its last segment. */
export class PartitionSegments {
  readonly partition: RemotePartition
  /** Set once a broker has seen the partition's topic being deleted. */
  deletion: DeletionState | undefined = undefined
  readonly #byId = new Map<Uuid, RemoteSegment>()
  #finished: FinishedSegments | undefined = undefined

  constructor({ topic, topicId, partition }: RemotePartition) {
    this.partition = { topic, topicId, partition }
  }

  get count(): number {
    return this.#byId.size
  }

  get(segmentId: Uuid): RemoteSegment | undefined {
    return this.#byId.get(segmentId)
  }

  all(): RemoteSegment[] {
    return [...this.#byId.values()]
  }

  /** The segments that may be read, by start offset. */
  finished(): readonly RemoteSegment[] {
    return this.#index().segments
  }

  /** The finished segments, of any leader epoch, whose range has this offset. */
  containing(at: Offset): RemoteSegment[] {
    const { segments, reach } = this.#index()
    const found = []
    for (let index = floorIndex(segments, at); index >= 0 && reach[index]! >= at; index--)
      if (segments[index]!.endOffset >= at) found.push(segments[index]!)
    return found
  }

  /** Applies a record, or ignores it as Apache Kafka does. */
  replay({ type, value }: MetadataEvent): void {
    if (type === 'update') this.#update(value)
    else if (type === 'segment') {
      const before = this.#byId.get(value.segmentId)?.state ?? COPY_STARTED
      if (value.state === COPY_STARTED && before === COPY_STARTED) this.restore(value)
    } else if (Object.values(DeletionState).includes(value.state)) {
      this.deletion = value.state
      if (value.state !== DeletionState.FINISHED) return
      this.#byId.clear()
      this.#finished = undefined
    }
  }

  /** Adds a segment in any state, from a snapshot. */
  restore(segment: RemoteSegment): void {
    // All segments of a partition share its strings.
    this.#byId.set(segment.segmentId, { ...segment, ...this.partition })
    if (segment.state === COPY_FINISHED) this.#finished = undefined
  }

  #update({ segmentId, state, customMetadata, brokerId, eventTimestampMs }: SegmentUpdate): void {
    const before = this.#byId.get(segmentId)
    if (before === undefined || !isValidUpdate(before.state, state)) return
    if (state === DELETE_FINISHED) this.#byId.delete(segmentId)
    else this.#byId.set(segmentId, { ...before, state, customMetadata, brokerId, eventTimestampMs })
    if (state === COPY_FINISHED || before.state === COPY_FINISHED) this.#finished = undefined
  }

  #index(): FinishedSegments {
    if (this.#finished !== undefined) return this.#finished
    const segments = this.all()
      .filter(({ state }) => state === COPY_FINISHED)
      .sort((one, other) => one.startOffset - other.startOffset)
    let highest = -1
    const reach = segments.map(({ endOffset }) => (highest = Math.max(highest, endOffset)))
    return (this.#finished = { segments, reach })
  }
}

/** Returns the index of the last entry that starts at or below `at`, or −1. */
export function floorIndex(
  entries: readonly { readonly startOffset: number }[],
  at: number,
): number {
  let low = 0
  let high = entries.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (entries[middle]!.startOffset <= at) low = middle + 1
    else high = middle
  }
  return low - 1
}
