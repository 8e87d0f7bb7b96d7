import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { apacheSamples } from '@samsa/testkit/apache-samples'
import type { ExpectedRecord } from './records.ts'

export interface SampleNode {
  readonly sample: string
  readonly node: string
  readonly isKilled: boolean
  /** Path of the log directory that Apache Kafka wrote. Tests must not modify it. */
  readonly data: string
  readonly dump: string
  readonly expect: string
}

/** Lists the sample data directories that Apache Kafka wrote. */
export function sampleNodes(): SampleNode[] {
  const nodes: SampleNode[] = []
  for (const sample of readdirSync(apacheSamples)) {
    const data = join(apacheSamples, sample, 'data')
    const isKilled = existsSync(join(apacheSamples, sample, 'expect-before-kill'))
    for (const node of readdirSync(data)) {
      nodes.push({
        sample,
        node,
        isKilled,
        data: join(data, node),
        dump: join(apacheSamples, sample, 'dump', node),
        expect: join(apacheSamples, sample, isKilled ? 'expect-before-kill' : 'expect'),
      })
    }
  }
  return nodes
}

/** Whether this partition's files, recorded from Apache Kafka, were corrupted on purpose for the recovery tests. */
export function isDamaged(node: SampleNode, partition: string): boolean {
  return node.isKilled && /^(torn|corrupt)-/.test(partition)
}

export function partitionsOf(node: SampleNode): string[] {
  return readdirSync(node.data, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && /-\d+$/.test(entry.name))
    .map((entry) => entry.name)
}

/**
 * Returns the records that a Java consumer read from a partition recorded from Apache Kafka, or undefined if the
 * recording has none.
 */
export function expectedRecords(node: SampleNode, partition: string): ExpectedRecord[] | undefined {
  const path = join(node.expect, `${partition}.jsonl`)
  if (!existsSync(path)) return undefined
  return readFileSync(path, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as ExpectedRecord)
}

export interface ExpectedPartition {
  readonly end: number
  readonly log_start: number
  readonly last_stable: number
  /** The offsets that a read_committed consumer sees, as inclusive ranges such as `0-2,6`. */
  readonly read_committed_offsets?: string
  /** The partition's producers, sorted by producer ID. */
  readonly producers?: readonly {
    readonly producer_id: number
    readonly epoch: number
    readonly last_sequence: number
    readonly last_timestamp: number
    readonly coordinator_epoch: number | null
    /** First offset of the producer's open transaction; null if there is none. */
    readonly transaction_start: number | null
  }[]
}

export function expectedPartitions(node: SampleNode): Record<string, ExpectedPartition> {
  const path = join(node.expect, 'partitions.json')
  return JSON.parse(readFileSync(path, 'utf8')) as Record<string, ExpectedPartition>
}
