import { partitionName } from '@samsa/base'
import type { ConsumedRecord } from '@samsa/client'
import { BridgeError } from '../bridge-error.ts'
import type { EmbeddedFormat } from '../formats/embedded-format.ts'
import type { SchemaRecords } from '../formats/schema-records.ts'
import { writeRecord } from '../formats/write-record.ts'

/** The size limit of a poll response. A single larger record is still returned, so that the consumer progresses. */
const PAGE_BYTES_MAX = 8 * 1024 * 1024

/** The result of one poll. */
export interface Page {
  /** The body of a poll response: a JSON array of records, or the error to report instead. */
  readonly content: string | BridgeError
  /** How many of the polled records the response delivers, or reports as undecodable. */
  readonly count: number
}

/**
 * Formats as many records as fit in a poll response. The response ends before a record that cannot be decoded, so that
 * the next poll can return an error for that record alone.
 */
export function buildPage(
  records: readonly ConsumedRecord[],
  format: EmbeddedFormat,
  bytesMax: number,
): Page {
  const lines: string[] = []
  let bytes = 1
  for (const record of records) {
    const line = writeRecord(record, format)
    if (line === undefined) {
      // Reporting a record as undecodable also skips it. If its value exceeds the poll's `max_bytes`, report that the
      // response is too large instead, which leaves the consumer's position unchanged.
      if (lines.length > 0 || (record.value?.length ?? 0) > bytesMax) break
      return { content: undecodable(record, 'its value is not JSON.'), count: 1 }
    }
    bytes += Buffer.byteLength(line) + 1
    if (bytes > bytesMax || (bytes > PAGE_BYTES_MAX && lines.length > 0)) break
    lines.push(line)
  }
  if (lines.length === 0 && (records.length > 0 || bytesMax < '[]'.length)) {
    const message = 'Response exceeds the maximum number of bytes the consumer can receive'
    return { content: new BridgeError('invalid', message, 'max_bytes'), count: 0 }
  }
  return { content: `[${lines.join(',')}]`, count: lines.length }
}

/** Builds a poll response from Avro, JSON Schema or Protobuf records, which are decoded to JSON first. */
export async function buildSchemaPage(
  records: readonly ConsumedRecord[],
  schemaRecords: SchemaRecords,
  bytesMax: number,
): Promise<Page> {
  const { decoded, problem } = await schemaRecords.decode(
    records,
    Math.min(bytesMax, PAGE_BYTES_MAX),
  )
  if (decoded.length > 0 || problem === undefined) return buildPage(decoded, 'json', bytesMax)
  return { content: undecodable(records[0]!, problem), count: 1 }
}

function undecodable({ topic, partition, offset }: ConsumedRecord, problem: string): BridgeError {
  return new BridgeError(
    'notAcceptable',
    `Failed to decode the record at offset ${offset} of ${partitionName(topic, partition)}: ${problem} ` +
      'The next poll continues after it. To read it, use a consumer with the format binary.',
  )
}
