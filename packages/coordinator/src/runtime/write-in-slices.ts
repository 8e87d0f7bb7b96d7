import { type Clock, TimeSlice } from '@samsa/base'

import type { CoordinatorRecord, ShardContext, ShardState } from './operation.ts'

/** A job that visits many keys of a coordinator partition, such as all its groups. */
export interface SlicedWrite<Key> {
  readonly name: string
  readonly keys: Iterator<Key>
  /** Returns the records to write for a key, which may have been deleted since the job began. */
  readonly visit: (key: Key, nowMs: number) => readonly CoordinatorRecord[]
  /** Is not called if the partition closes first. */
  readonly onDone?: (recordsCount: number) => void
  /** Called for each write that fails. The job continues. */
  readonly onFailed?: () => void
}

/** Runs a job as one write operation per time slice, so that each key's records follow from its latest state. */
export function writeInSlices<State extends ShardState, Key>(
  clock: Clock,
  context: ShardContext<State>,
  { name, keys, visit, onDone, onFailed }: SlicedWrite<Key>,
): void {
  const slice = new TimeSlice(clock)
  let key = keys.next()
  let recordsCount = 0
  const write = (): void => {
    let isActive = false
    context.submit<void>({
      name,
      decide: (_state, nowMs) => {
        const records: CoordinatorRecord[] = []
        isActive = true
        while (key.done !== true) {
          for (const record of visit(key.value, nowMs)) records.push(record)
          key = keys.next()
          if (slice.isOver()) break
        }
        recordsCount += records.length
        return { records, response: undefined, isAtomic: false, onFailed: () => onFailed?.() }
      },
      errorResponse: () => undefined,
    })
    if (!isActive) return
    if (key.done === true) onDone?.(recordsCount)
    else slice.onNext(write)
  }
  // All partitions of a coordinator start their jobs in the same turn.
  if (slice.areOthersWaiting) slice.onNext(write)
  else write()
}
