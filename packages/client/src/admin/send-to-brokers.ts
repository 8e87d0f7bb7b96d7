import { failure } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { isRetriable, withRetries } from '../cluster/retry.ts'
import type { ClientConnection } from '../connection/client-connection.ts'
import { ClientError } from '../errors.ts'
import type { Outcome } from './outcome.ts'
import { RejectedError } from './rejected-error.ts'

/**
 * Where to send some of a request's items (such as partitions): either a connection to their broker, or an error
 * code that says why no broker is available.
 */
export type Route<Item> =
  | { readonly items: readonly Item[]; readonly connect: () => Promise<ClientConnection> }
  | { readonly items: readonly Item[]; readonly errorCode: number }

/**
 * Finds the broker to which each item of an admin request must be sent. On a retry, it must not rely on cached
 * metadata.
 */
export type Locate<Item> = (
  items: readonly Item[],
  isRetry: boolean,
) => Promise<readonly Route<Item>[]>

export interface BatchOperation<Item, Value> {
  /** The operation's name in errors, such as `ListOffsets`. */
  readonly what: string
  /** Names a request item (such as a partition) in the error that is reported when no broker is available for it. */
  readonly nameOf?: (item: Item) => string
  readonly locate: Locate<Item>
  /** Sends one request for several items and returns their outcomes in order. Rejects with `ClientError`. */
  send(connection: ClientConnection, items: readonly Item[]): Promise<readonly Outcome<Value>[]>
  /** Retriable error codes that this operation does not retry. */
  readonly finalCodes?: readonly number[]
}

/**
 * Sends each item of an admin request (such as a topic or partition) to its broker, with one request per broker.
 * Only items with retriable errors are retried, and an item that fails or times out does not affect the others.
 * Resolves with the outcomes in input order.
 */
export async function sendToBrokers<Item, Value>(
  cluster: Cluster,
  batchOperation: BatchOperation<Item, Value>,
  items: readonly Item[],
): Promise<readonly Outcome<Value>[]> {
  const outcomes = new Map<Item, Outcome<Value>>()
  let left = [...new Set(items)]
  let isRetry = false
  const attempt = async (): Promise<void> => {
    const routes = await batchOperation.locate(left, isRetry)
    isRetry = true
    const results = await Promise.all(routes.map((route) => sendRoute(batchOperation, route)))
    left = []
    let retriable: ClientError | undefined
    for (const { item, outcome, isFinal } of results.flat()) {
      outcomes.set(item, outcome)
      if (outcome.ok || isFinal || !isRetriable(outcome.failure)) continue
      left.push(item)
      retriable ??= outcome.failure
    }
    if (retriable !== undefined) throw retriable
  }
  try {
    if (left.length > 0) await withRetries(batchOperation.what, cluster.settings, attempt)
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    for (const item of left) outcomes.set(item, failure(timeoutError(error, outcomes.get(item))))
  }
  return items.map((item) => outcomes.get(item)!)
}

interface ItemResult<Item, Value> {
  readonly item: Item
  readonly outcome: Outcome<Value>
  /** Whether this item of the admin request must not be retried, even if its error is normally retriable. */
  readonly isFinal: boolean
}

async function sendRoute<Item, Value>(
  batchOperation: BatchOperation<Item, Value>,
  route: Route<Item>,
): Promise<readonly ItemResult<Item, Value>[]> {
  const { what, nameOf, finalCodes = [] } = batchOperation
  if ('errorCode' in route) {
    const [first] = route.items
    const others = route.items.length === 1 ? '' : ` and ${route.items.length - 1} more`
    const where =
      nameOf === undefined || first === undefined ? '' : ` for ${nameOf(first)}${others}`
    const outcome = failure(new RejectedError(`${what}${where}`, route.errorCode))
    // The cluster metadata does not have this partition, so a retry would not find it either.
    const isFinal = route.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    return route.items.map((item) => ({ item, outcome, isFinal }))
  }
  try {
    const outcomes = await batchOperation.send(await route.connect(), route.items)
    return route.items.map((item, index) => {
      const outcome = outcomes[index]!
      const isFinal = !outcome.ok && finalCodes.includes(outcome.failure.errorCode)
      return { item, outcome, isFinal }
    })
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    return route.items.map((item) => ({ item, outcome: failure(error), isFinal: false }))
  }
}

/**
 * Builds the timeout error for one item (such as a topic) of an admin request. The message gives that item's last
 * error, even if another item failed more recently.
 */
function timeoutError(error: ClientError, outcome: Outcome<unknown> | undefined): ClientError {
  if (outcome === undefined || outcome.ok || error.cause === outcome.failure) return error
  const { errorCode, message } = outcome.failure
  return new ClientError(error.code, message, errorCode, { cause: error })
}
