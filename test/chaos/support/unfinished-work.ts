import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { ProduceStream } from './produce-stream.ts'

/** The work that a broker had not finished when it was killed. */
export interface UnfinishedWork {
  /** Number of records that were sent but not yet acknowledged when the broker was killed. */
  readonly unacknowledgedRecords: number
  /**
   * Number of partitions whose newest segment begins with records that were not yet acknowledged when the broker
   * was killed.
   */
  readonly straddlingPartitions: number
  /** Number of partitions with cleaned segments that compaction has not yet swapped in. */
  readonly cleanedPartitions: number
  /** Number of partitions with segments that are marked for deletion but not yet removed. */
  readonly deletingPartitions: number
}

/**
 * Determines what work a broker frozen with SIGSTOP has left unfinished, from its file names and the producers'
 * state.
 */
export async function findUnfinishedWork(
  streams: readonly ProduceStream[],
  directory: string,
): Promise<UnfinishedWork> {
  const ends = streams.map(({ acknowledgedEnd }) => acknowledgedEnd)
  const unacknowledgedRecords = streams.reduce(
    (sum, stream) => sum + stream.unacknowledgedRecords,
    0,
  )
  const names = await Promise.all(streams.map(({ name }) => readdir(join(directory, name))))
  const partitionsWith = (suffix: RegExp): number =>
    names.filter((files) => files.some((file) => suffix.test(file))).length
  return {
    unacknowledgedRecords,
    straddlingPartitions: names
      .map(newestSegment)
      .filter((base, at) => base > 0 && base >= (ends[at] ?? 0)).length,
    cleanedPartitions: partitionsWith(/\.(cleaned|swap)$/),
    deletingPartitions: partitionsWith(/\.deleted$/),
  }
}

/** Base offset of the newest segment among the files of a partition. */
function newestSegment(files: readonly string[]): number {
  const segments = files.filter((file) => file.endsWith('.log'))
  return Math.max(...segments.map((file) => Number(file.slice(0, -4))))
}
