import { BrokerError } from '@samsa/base'
import { type BatchTools, BatchView, BatchWalker, records } from '@samsa/protocol'
import { DATA } from '../../support/simulated-node.ts'
import type { NodeFiles } from '../operated-node.ts'

export const METADATA_DIRECTORY: string = `${DATA}/__cluster_metadata-0`

export interface StoredRecord {
  readonly offset: number
  readonly key: string
  /** The record's value; null for a tombstone. */
  readonly value: string | null
}

/** The contents of a partition directory, read without Samsa's log code. */
export interface StoredLog {
  /** The records by offset, in ascending order. */
  readonly records: ReadonlyMap<number, StoredRecord>
  readonly endOffset: number
}

export function textOf(bytes: Uint8Array | null | undefined): string {
  return Buffer.from(bytes ?? []).toString()
}

export function segmentsIn(files: NodeFiles, partitionPath: string): string[] {
  return files
    .filePaths()
    .filter((path) => path.startsWith(`${partitionPath}/`) && path.endsWith('.log'))
}

/** Reads the batches of a partition directory up to the first corrupt one. */
export function readBatches(
  files: NodeFiles,
  partitionPath: string,
  { checksum }: BatchTools,
): BatchView[] {
  const batches: BatchView[] = []
  try {
    for (const path of segmentsIn(files, partitionPath)) {
      const walker = new BatchWalker(files.bytesOf(path)!)
      while (walker.next()) {
        if (!walker.batch.isValid(checksum)) return batches
        batches.push(new BatchView(walker.batch.bytes, walker.batch.position))
      }
    }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
  }
  return batches
}

export function decodeLog(batches: readonly BatchView[], { compression }: BatchTools): StoredLog {
  const found = new Map<number, StoredRecord>()
  for (const batch of batches) {
    for (const { key, offset, value } of records(batch, compression)) {
      found.set(offset, { offset, key: textOf(key), value: value && textOf(value) })
    }
  }
  return { records: found, endOffset: batches.at(-1)?.nextOffset ?? 0 }
}

/** Returns the `directory.id` of a log directory; undefined if it is not formatted. */
export function directoryIdAt(files: NodeFiles, directory: string): string | undefined {
  return /^directory\.id=(.{22})$/m.exec(textOf(files.bytesOf(`${directory}/meta.properties`)))?.[1]
}
