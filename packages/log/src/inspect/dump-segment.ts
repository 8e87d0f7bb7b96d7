import { BrokerError, type Disk, type FileDescriptor } from '@samsa/base'
import {
  type BatchTools,
  type BatchView,
  codecName,
  openRecords,
  RecordCursor,
} from '@samsa/protocol'
import type { Dump, DumpItem } from './dump-item.ts'
import { type LogContent, recordContent } from './record-content.ts'
import { segmentParts, type SegmentPart } from './segment-parts.ts'

export interface SegmentDumpOptions {
  /** Whether to dump each record, with its key and value. */
  readonly hasRecords: boolean
  readonly content: LogContent
}

/**
 * Dumps the batches of an open `.log` or `.checkpoint` file. A batch with a bad CRC is listed without its records.
 * After unreadable bytes, the dump resumes at the next valid batch. Throws `DiskError`.
 */
export function* dumpSegment(
  disk: Disk,
  file: FileDescriptor,
  sizeBytes: number,
  baseOffset: number,
  tools: BatchTools,
  options: SegmentDumpOptions,
): Dump {
  const faults: string[] = []
  const cursor = new RecordCursor()
  for (const part of segmentParts(disk, file, sizeBytes, baseOffset, tools.checksum)) {
    const { batch, position, fault } = part
    if (fault !== undefined) faults.push(`byte ${position}: ${faultText(part)}`)
    if (fault !== undefined && fault !== 'crc' && fault !== 'offsets') continue
    yield { kind: 'batch', fields: batchFields(batch, position, fault !== 'crc') }
    if (fault === 'crc' || !options.hasRecords) continue
    const reason = yield* dumpRecords(batch, cursor, tools, options.content)
    if (reason !== '') faults.push(`byte ${position}: failed to read a record: ${reason}`)
  }
  const [first, ...others] = faults
  if (first === undefined) return ''
  return others.length === 0 ? first : `${first} (and ${others.length} more)`
}

/** Describes what is wrong with a corrupt byte range of a segment. */
export function faultText({ position, end, fault }: SegmentPart): string {
  const bytes = `${end - position} bytes`
  if (fault === 'torn') return `${bytes} of an incomplete batch at the end of the file`
  if (fault === 'crc') return `${bytes} of a batch with a wrong CRC`
  if (fault === 'offsets') return `${bytes} of a batch with out-of-order offsets`
  if (fault === 'format') return `${bytes} of message format 0 or 1`
  return `${bytes} that are not a valid batch`
}

function batchFields(batch: BatchView, position: number, isValid: boolean): DumpItem['fields'] {
  return {
    baseOffset: batch.baseOffset,
    lastOffset: batch.lastOffset,
    count: batch.recordsCount,
    baseSequence: batch.baseSequence,
    lastSequence: batch.lastSequence,
    producerId: batch.producerId,
    producerEpoch: batch.producerEpoch,
    partitionLeaderEpoch: batch.leaderEpoch,
    isTransactional: batch.isTransactional,
    isControl: batch.isControl,
    deleteHorizonMs: batch.deleteHorizonMs ?? null,
    position,
    [timestampName(batch)]: batch.maxTimestamp,
    size: batch.sizeBytes,
    magic: batch.magic,
    compresscodec: codecName(batch.codec) ?? `codec ${batch.codec}`,
    crc: batch.crc,
    isvalid: isValid,
  }
}

function timestampName({ isLogAppendTime }: BatchView): string {
  return isLogAppendTime ? 'LogAppendTime' : 'CreateTime'
}

/** Dumps the records of a batch. Returns the error message if it stopped early, else an empty string. */
function* dumpRecords(
  batch: BatchView,
  cursor: RecordCursor,
  tools: BatchTools,
  content: LogContent,
): Dump {
  try {
    openRecords(batch, tools.compression, cursor)
    while (cursor.next()) {
      const { offset, timestamp, sequence, key, value, headers } = cursor
      const fields = {
        offset,
        [timestampName(batch)]: timestamp,
        keySize: key?.length ?? -1,
        valueSize: value?.length ?? -1,
        sequence,
        headerKeys: headers.map((header) => Buffer.from(header.key).toString('utf8')),
        ...recordContent(cursor, batch.isControl, content),
      }
      yield { kind: 'record', fields }
    }
    return ''
  } catch (error) {
    if (error instanceof BrokerError) return error.message
    throw error
  }
}
