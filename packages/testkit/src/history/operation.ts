/**
 * One client action or response in a history, which lists them in chronological order. Order always matters within
 * a client; between clients it matters only for group offsets and transactions.
 *
 * | kind | meaning |
 * | --- | --- |
 * | `send` | a producer sends a record, whose value is unique in the topic |
 * | `acknowledged` | the cluster acknowledged the record; offset −1 if it returned none |
 * | `failed` | the record was not written and never will be |
 * | `unknown` | the record may have been or may still be written; same as no outcome |
 * | `assigned` | the client reads exactly these partitions from now on |
 * | `position` | the client continues at this offset after an assignment, seek or reset; −1 if unknown |
 * | `read` | the client received a record |
 * | `end` | the client reached the log end; writes have stopped and all nodes are reachable |
 * | `commit` | the client sends an offset commit for its group |
 * | `committed`, `commitFailed` | the commit's outcome; omitted if it is unknown |
 * | `offsetAsked`, `offsetFetched` | an offset fetch request and its response; −1 if there is no offset |
 * | `transactionCommit` | the producer requests the commit of a transaction, which cannot take effect otherwise |
 * | `transactionCommitted`, `transactionAborted` | the transaction's outcome; omitted if it is unknown |
 *
 * The records of transactions must be read with read_committed, and their offsets fetched with RequireStable.
 */
export type Operation =
  | SendOperation
  | AcknowledgedOperation
  | SettledOperation
  | AssignedOperation
  | PositionOperation
  | ReadOperation
  | GroupOperation
  | TransactionOperation

interface ClientOperation {
  /** The name of a client instance; a restarted client has a new name. */
  readonly client: string
  /** Time on a clock shared by all clients, used to merge their histories. */
  readonly atMs?: number
}

interface PartitionOperation extends ClientOperation {
  readonly topic: string
  readonly partition: number
}

export interface SendOperation extends PartitionOperation {
  readonly kind: 'send'
  /** The target partition; −1 if the producer's partitioner chooses it. */
  readonly partition: number
  readonly value: string
  readonly acks: -1 | 0 | 1
  /** Whether the producer is idempotent, so the record must be in the log once and in send order. */
  readonly isIdempotent?: boolean
  /** The name of the record's transaction. A transactional producer is idempotent. */
  readonly transaction?: string
}

export interface AcknowledgedOperation extends PartitionOperation {
  readonly kind: 'acknowledged'
  readonly value: string
  readonly offset: number
}

export interface SettledOperation extends PartitionOperation {
  readonly kind: 'failed' | 'unknown'
  readonly value: string
}

export interface AssignedOperation extends ClientOperation {
  readonly kind: 'assigned'
  readonly group?: string
  /** Group generation, used to detect two members that own the same partition. */
  readonly generation?: number
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[]
}

export interface PositionOperation extends PartitionOperation {
  readonly kind: 'position' | 'end'
  readonly offset: number
}

export interface ReadOperation extends PartitionOperation {
  readonly kind: 'read'
  readonly offset: number
  readonly value: string
  /** Leader epoch of the record's batch. */
  readonly epoch?: number
  /** High watermark in the Fetch response that returned the record. */
  readonly highWatermark?: number
}

export interface GroupOperation extends PartitionOperation {
  readonly kind: 'commit' | 'committed' | 'commitFailed' | 'offsetAsked' | 'offsetFetched'
  readonly group: string
  /** The offset that was committed or fetched. Absent for a fetch request (`offsetAsked`). */
  readonly offset?: number
  /** The name of the transaction that this offset commit is part of, if any. The two succeed or fail together. */
  readonly transaction?: string
}

export interface TransactionOperation extends ClientOperation {
  readonly kind: 'transactionCommit' | 'transactionCommitted' | 'transactionAborted'
  /** The transaction's name, which must differ from the names of all clients and all other transactions. */
  readonly transaction: string
}

const place = { client: 'string', topic: 'string', partition: 'number' }
const written = { ...place, value: 'string' }
const reached = { ...place, offset: 'number' }
const ofGroup = { ...reached, group: 'string' }
const ofTransaction = { client: 'string', transaction: 'string' }

/** Required fields of each operation kind, with their types. */
const fields: Readonly<Record<Operation['kind'], Readonly<Record<string, string>>>> = {
  send: { ...written, acks: 'number' },
  acknowledged: { ...written, offset: 'number' },
  failed: written,
  unknown: written,
  assigned: { client: 'string', partitions: 'object' },
  position: reached,
  end: reached,
  read: { ...reached, value: 'string' },
  commit: ofGroup,
  committed: ofGroup,
  commitFailed: ofGroup,
  offsetAsked: { ...place, group: 'string' },
  offsetFetched: ofGroup,
  transactionCommit: ofTransaction,
  transactionCommitted: ofTransaction,
  transactionAborted: ofTransaction,
}

/** Formats an operation as one line of JSON, including the newline. */
export function lineOf(operation: Operation): string {
  return `${JSON.stringify(operation)}\n`
}

/** Parses one line of a history file. Throws `SyntaxError` if it is not a valid operation. */
export function operationOf(line: string): Operation {
  const found = JSON.parse(line) as Readonly<Record<string, unknown>> | null
  const kind = found?.['kind']
  if (typeof kind !== 'string' || !Object.hasOwn(fields, kind)) {
    throw new SyntaxError(`an operation needs a kind, one of ${Object.keys(fields).join(', ')}`)
  }
  for (const [name, type] of Object.entries(fields[kind as Operation['kind']])) {
    if (typeof found![name] !== type) throw new SyntaxError(`${kind} needs ${name}, a ${type}`)
  }
  return found as unknown as Operation
}
