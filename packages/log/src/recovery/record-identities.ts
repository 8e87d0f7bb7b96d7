import { BrokerError } from '@samsa/base'
import { BatchView, type Checksum, openRecords, xxh32 } from '@samsa/protocol'
import type { LogEnvironment } from '../environment.ts'
import type { LogCore } from '../partition/log-core.ts'
import { makeReadable } from '../partition/segment-readiness.ts'
import { positionOf } from '../segment/locate.ts'
import type { ScannedBatch } from './retry-scan.ts'

/** Is among the identities of a batch whose records cannot be decoded. */
export const UNDECODABLE = 'undecodable'

/**
 * Returns strings of which a record shares at least one with its retry: its key, value and headers, together with
 * its sequence, producer ID or timestamp. A corrupt batch has none. Rejects with `DiskError`.
 */
export function readRecordIdentities(
  { config, environment, segments }: LogCore,
  { baseOffset, sizeBytes }: ScannedBatch,
  recordsMax: number,
): Promise<Iterable<string>> {
  const segment = segments.at(segments.floorIndex(baseOffset))!
  return environment.files.pin([segment.log], async () => {
    await new Promise<void>((resolve) => environment.clock.afterIo(resolve))
    await makeReadable(environment, segment, config)
    const position = positionOf(environment, segment, baseOffset, config.indexIntervalBytes)
    if (position < 0) return []
    const bytes = Buffer.alloc(sizeBytes)
    environment.disk.readNow(environment.files.use(segment.log), bytes, position)
    const batch = new BatchView(bytes)
    const isValid = batch.sizeBytes === sizeBytes && batch.isValid(environment.checksum)
    return isValid ? identifyRecords(environment, batch, recordsMax) : []
  })
}

function* identifyRecords(
  { checksum, compression }: LogEnvironment,
  batch: BatchView,
  recordsMax: number,
): Generator<string, void> {
  const { baseTimestampWide, isTransactional, producerEpoch, producerId } = batch
  try {
    const record = openRecords(batch, compression)
    while (record.recordsRead < recordsMax && record.next()) {
      const fields = [record, ...record.headers].flatMap(({ key, value }) => [key, value])
      const hashes = fields.map((field) => hashBytes(checksum, field))
      const content = hashBytes(checksum, Buffer.from(hashes.join()))
      // A retry in a transaction keeps its sequence.
      if (isTransactional) {
        yield `${content} sequence ${producerId} ${producerEpoch} ${record.sequence}`
        continue
      }
      yield `${content} producer ${producerId}`
      // This sum is the producer's timestamp even with LogAppendTime.
      const timestamp = baseTimestampWide + record.timestampDelta
      // Without a timestamp, nothing links the equal records of two producers.
      if (timestamp !== -1n) yield `${content} timestamp ${timestamp}`
    }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    yield UNDECODABLE
  }
}

function hashBytes(checksum: Checksum, bytes: Uint8Array | null): string {
  return bytes === null ? 'null' : `${checksum.crc32c(bytes, 0, bytes.length)}:${xxh32(bytes)}`
}
