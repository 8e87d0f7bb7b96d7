import { type Disk, replaceFile } from '@samsa/base'
import { readTextFile, unlinkIfThere } from '../files/small-files.ts'
import { LOST_RECORDS_FILE } from '../files/names.ts'
import type { OffsetRange } from '../manifest/offset-range.ts'

/** Offsets that a replica has lost. `to` is Infinity if the log's end is unknown. See docs/formats/lost-records.md. */
export interface LostRange extends OffsetRange {
  /** The partition's name, such as `orders-0`. */
  readonly partition: string
  /** Whether the log continues after the lost offsets, so that fetching from its end does not restore them. */
  readonly isGap: boolean
  /**
   * `pending`: another replica may have the records. `lost`: this replica has led the partition without them.
   * `repairing`: `samsa log repair` has not finished, so the partition's files may contradict each other.
   * `repaired`: `samsa log repair` has accepted the loss, and the node has not started since.
   */
  readonly state: 'pending' | 'lost' | 'repairing' | 'repaired'
}

const FILE_BYTES_MAX = 67_108_864
const FILE_HEAD =
  '# Records that partitions in this log directory have lost. "samsa status" explains them.\n' +
  '# partition, first lost offset, offset after the last one, position in the log, state\n'
const LINE = /^(\S+-\d+) (\d+) (\d+|Infinity) (gap|end) (pending|lost|repairing|repaired)$/gm

export async function readLostRanges(disk: Disk, directory: string): Promise<LostRange[]> {
  const text = await readTextFile(disk, `${directory}/${LOST_RECORDS_FILE}`, FILE_BYTES_MAX)
  return [...(text ?? '').matchAll(LINE)].map(([, partition, from, to, position, state]) => ({
    partition: partition!,
    from: Number(from),
    to: Number(to),
    isGap: position === 'gap',
    state: state as LostRange['state'],
  }))
}

/** Durably replaces the file, or deletes it if there are no ranges. Rejects with `DiskError`. */
export async function writeLostRanges(
  disk: Disk,
  directory: string,
  ranges: readonly LostRange[],
): Promise<void> {
  const lines = ranges.map(
    (it) => `${it.partition} ${it.from} ${it.to} ${it.isGap ? 'gap' : 'end'} ${it.state}\n`,
  )
  if (lines.length > 0) {
    return replaceFile(disk, directory, LOST_RECORDS_FILE, Buffer.from(FILE_HEAD + lines.join('')))
  }
  await unlinkIfThere(disk, `${directory}/${LOST_RECORDS_FILE}`)
  await disk.syncDirectory(directory)
}

export function covers(outer: OffsetRange, inner: OffsetRange): boolean {
  return outer.from <= inner.from && inner.to <= outer.to
}

export function formatOffsetRange({ from, to }: OffsetRange): string {
  return to === Infinity ? `offsets ${from} and later` : `offsets ${from} to ${to - 1}`
}
