/** What the source's clients did and observed. Restores are checked against this, without the code of backups. */
import type { TopicPartition } from '@samsa/base'
import type { ConsumedRecord } from '@samsa/client'

/** The input of the groups. Nothing is deleted from it. */
export const ORDERS = { topic: 'orders', partition: 0 } as const
/** Has the groups' output and a record of every transaction. Nothing is deleted from it. */
export const RESULTS = { topic: 'results', partition: 0 } as const
/** Is shortened by DeleteRecords. */
export const TRIMMED = { topic: 'results', partition: 1 } as const
export const EXPIRING = { topic: 'events', partition: 0 } as const
export const COMPACTED = { topic: 'state', partition: 0 } as const
/** Is recreated, and truncated by unclean elections. */
export const FRAGILE = { topic: 'fragile', partition: 0 } as const
export const PARTITIONS: readonly TopicPartition[] = [
  ORDERS,
  RESULTS,
  TRIMMED,
  EXPIRING,
  COMPACTED,
  FRAGILE,
]

export const GROUPS = ['plain', 'exact', 'share'] as const
export type GroupId = (typeof GROUPS)[number]

/** A transaction, or one send outside of transactions. */
export interface Write {
  readonly transactionalId: string | undefined
  readonly records: Written[]
  /** False for a transaction whose commit was never requested. */
  mayBeCommitted: boolean
  /** When the producer received the acknowledgement; Infinity if it did not. */
  committedAtMs: number
}

export interface Written {
  readonly write: Write
  readonly key: string
  readonly isTombstone: boolean
  /** Unique, and covers everything but the offset. */
  readonly signature: string
  /** -1 if the producer did not learn it. */
  offset: number
}

/** A partition's records between two accidents. The times of consecutive logs overlap for the accident's duration. */
export interface Log {
  readonly records: Written[]
  readonly fromMs: number
  untilMs: number
}

/** A group has read these offsets of ORDERS, written its output, and then committed or accepted them. */
export interface Step {
  readonly groupId: GroupId
  readonly offsets: readonly number[]
  readonly output: Write
  confirmedAtMs: number
}

export class History {
  readonly logs: ReadonlyMap<TopicPartition, Log[]> = new Map(
    PARTITIONS.map((partition) => [partition, [{ records: [], fromMs: 0, untilMs: Infinity }]]),
  )
  readonly steps: Step[] = []
  readonly events: Map<string, number> = new Map()

  logOf(partition: TopicPartition): Log {
    return this.logs.get(partition)!.at(-1)!
  }

  count(event: string, times = 1): void {
    if (times > 0) this.events.set(event, (this.events.get(event) ?? 0) + times)
  }
}

const text = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString()

export function signatureOf(
  record: Pick<ConsumedRecord, 'timestamp' | 'key' | 'value' | 'headers'>,
): string {
  const headers = record.headers.map(({ key, value }) => `${text(key)}=${text(value)}`)
  return `[${headers.join()} ${record.timestamp} ${text(record.key)}=${text(record.value)}]`
}
