import type { Int64Text, Page, PageQuery, Read } from '../frame/types.ts'

export interface TransactionContract {
  'transactions.list': Read<PageQuery<TransactionColumn>, TransactionList>
}

export type TransactionColumn = 'openFor' | 'id'

export interface TransactionRow {
  readonly transactionalId: string
  readonly state: string
  readonly producerId: Int64Text
  readonly coordinatorId: number
  /** Null unless a transaction is open. */
  readonly open: {
    readonly forMs: number
    readonly timeoutMs: number
    readonly topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[]
  } | null
}

export interface TransactionList extends Page<TransactionRow> {
  /** Totals regardless of the search. */
  readonly summary: {
    readonly ids: number
    readonly open: number
    readonly oldestMs: number | null
  }
}
