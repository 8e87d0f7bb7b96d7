import type { ConnectRecord, OffsetFields, Struct, StructSchema } from '@samsa/connect/api'
import type { CdcConfig } from './keys.table.ts'
import { optional, required, struct } from './schemas.ts'

const blockFields = {
  id: required('string'),
  total_order: required('int64'),
  data_collection_order: required('int64'),
}
export const transactionBlockSchema: StructSchema = {
  ...struct('event.block', blockFields, 1),
  isOptional: true,
}

const countFields = { data_collection: required('string'), event_count: required('int64') }
const keySchema = struct(
  'io.debezium.connector.common.TransactionMetadataKey',
  { id: required('string') },
  1,
)
const valueSchema = struct(
  'io.debezium.connector.common.TransactionMetadataValue',
  {
    status: required('string'),
    id: required('string'),
    event_count: optional('int64'),
    data_collections: {
      type: 'array',
      isOptional: true,
      items: { ...struct('event.collection', countFields, 1), isOptional: true },
    },
    ts_ms: required('int64'),
  },
  1,
)

const COUNT_PREFIX = 'transaction_data_collection_order_'

/** Implements `provide.transaction.metadata`. If that is off, the methods do nothing. */
export class TransactionMetadata {
  readonly isEnabled: boolean
  /** Appended to the transaction ID in change events. For PostgreSQL, it is a colon and the event's LSN. */
  idSuffix = ''
  readonly #topic: string

  readonly #counts = new Map<string, number>()
  #id: string | undefined
  #total = 0

  constructor(config: CdcConfig) {
    this.isEnabled = config['provide.transaction.metadata']
    this.#topic = config['topic.prefix'] + config['topic.delimiter'] + config['topic.transaction']
  }

  begin(out: ConnectRecord[], id: string, timeMs: number): void {
    if (!this.isEnabled) return
    this.#reset(id)
    this.#push(out, { status: 'BEGIN', event_count: null, data_collections: null, ts_ms: timeMs })
  }

  end(out: ConnectRecord[], timeMs: number): void {
    if (this.#id === undefined) return
    const counts = Array.from(this.#counts, ([table, count]) => ({
      data_collection: table,
      event_count: count,
    }))
    this.#push(out, {
      status: 'END',
      event_count: this.#total,
      data_collections: counts,
      ts_ms: timeMs,
    })
    this.#reset(undefined)
  }

  /** Counts a change event in the current database transaction, and returns the event's `transaction` field. */
  count(table: string): Struct | null {
    if (this.#id === undefined) return null
    const order = (this.#counts.get(table) ?? 0) + 1
    this.#counts.set(table, order)
    return {
      id: this.#id + this.idSuffix,
      total_order: ++this.#total,
      data_collection_order: order,
    }
  }

  /** Restores a database transaction's event counts from the source offset, after a restart in its middle. */
  resume(id: string, offset: OffsetFields): void {
    if (!this.isEnabled) return
    this.#reset(id)
    for (const [key, count] of Object.entries(offset)) {
      if (!key.startsWith(COUNT_PREFIX)) continue
      this.#counts.set(key.slice(COUNT_PREFIX.length), Number(count))
      this.#total += Number(count)
    }
  }

  toOffset(): OffsetFields {
    if (this.#id === undefined) return {}
    const counts = Array.from(
      this.#counts,
      ([table, count]) => [COUNT_PREFIX + table, count] as const,
    )
    return { transaction_id: this.#id, ...Object.fromEntries(counts) }
  }

  #reset(id: string | undefined): void {
    this.#id = id
    this.#total = 0
    this.#counts.clear()
  }

  #push(out: ConnectRecord[], fields: Struct): void {
    const id = this.#id + this.idSuffix
    out.push({
      topic: this.#topic,
      key: { id },
      keySchema,
      value: { id, ...fields },
      valueSchema,
    })
  }
}
