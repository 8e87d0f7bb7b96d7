import { BrokerError } from '@samsa/base'
import { type BatchView, openRecords } from '@samsa/protocol'
import { LogCorruptBatchError } from '../errors.ts'
import type { LogCore } from './log-core.ts'

/** A record's offset and timestamp. */
export interface RecordTime {
  readonly offset: number
  /** The exact timestamp, not rounded. */
  readonly timestamp: number | bigint
}

/** A batch's file and byte position, for error messages. */
export interface BatchLocation {
  readonly path: string
  readonly position: number
}

/**
 * Returns the first record of a batch at or after offset `from` with a timestamp ≥ `timestamp`, or null if there is
 * none. Throws `LogCorruptBatchError`.
 */
export function recordWithTimestamp(
  core: LogCore,
  batch: BatchView,
  timestamp: number | bigint,
  from: number,
  location: BatchLocation,
): RecordTime | null {
  try {
    const record = openRecords(batch, core.environment.compression)
    while (record.next()) {
      if (record.offset < from) continue
      const { exactTimestamp } = record
      if (exactTimestamp >= timestamp) return { offset: record.offset, timestamp: exactTimestamp }
    }
    return null
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    throw new LogCorruptBatchError(location.path, location.position, error.message, {
      cause: error,
    })
  }
}
