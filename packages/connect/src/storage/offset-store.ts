import { Buffer } from 'node:buffer'
import type { OffsetFields, SourceOffset } from '../api/index.ts'
import {
  decodeOffsetKey,
  decodeOffsetValue,
  encodeOffsetKey,
  encodeOffsetValue,
  partitionIdOf,
} from '../common/index.ts'
import type { Log, LogEntry, OpenLog } from './log.ts'

interface Stored extends SourceOffset {
  /**
   * The key of the record in the offsets topic, exactly as it was read. Later offsets of the same source partition
   * reuse it, because equivalent JSON with different bytes could go to another Kafka partition.
   */
  readonly key: string
}

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString()

/** The offsets of source connectors in one topic or file. */
export class OffsetStore {
  readonly log: Log
  readonly #connectors = new Map<string, Map<string, Stored>>()

  constructor(open: OpenLog) {
    this.log = open((entries) => entries.forEach((entry) => this.#replay(entry)))
  }

  get(connector: string, partition: OffsetFields): OffsetFields | undefined {
    return this.#connectors.get(connector)?.get(partitionIdOf(partition))?.offset ?? undefined
  }

  list(connector: string): readonly SourceOffset[] {
    return [...(this.#connectors.get(connector)?.values() ?? [])].map(({ offset, partition }) => ({
      partition,
      offset,
    }))
  }

  async write(connector: string, offsets: readonly SourceOffset[]): Promise<void> {
    const entries = offsets.map(({ offset, partition }) => {
      const known = this.#connectors.get(connector)?.get(partitionIdOf(partition))
      const value = encodeOffsetValue(offset)
      return {
        key: known?.key ?? textOf(encodeOffsetKey(connector, partition)),
        value: value && textOf(value),
      }
    })
    if (entries.length > 0) await this.log.write(entries)
  }

  #replay({ key, value }: LogEntry): void {
    const decoded = decodeOffsetKey(Buffer.from(key))
    const offset = decodeOffsetValue(value === null ? null : Buffer.from(value))
    if (decoded === undefined || offset === undefined) return
    const { connector, partition } = decoded
    const partitions = this.#connectors.get(connector) ?? new Map<string, Stored>()
    if (offset === null) partitions.delete(partitionIdOf(partition))
    else partitions.set(partitionIdOf(partition), { key, partition, offset })
    this.#connectors.set(connector, partitions)
  }
}
