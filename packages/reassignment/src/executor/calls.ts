import type { Clock } from '@samsa/base'
import { type ClientError, isRetriable } from '@samsa/client'

const ITEMS_PER_REQUEST_MAX = 500
/** Limits the wait for one broker. The admin client retries a dead broker for a minute, which would stall all moves. */
const BROKER_MS_MAX = 10_000

/** Splits a long list, such as of partitions, into admin requests that are sent one at a time. Joins their results. */
export async function inChunks<Item, Value>(
  items: readonly Item[],
  send: (chunk: readonly Item[]) => Promise<readonly Value[]>,
): Promise<readonly Value[]> {
  const values: Value[] = []
  for (let at = 0; at < items.length; at += ITEMS_PER_REQUEST_MAX) {
    values.push(...(await send(items.slice(at, at + ITEMS_PER_REQUEST_MAX))))
  }
  return values
}

/** Awaits a broker request whose result is optional. Resolves with undefined if the broker takes too long. */
export function within<Value>(clock: Clock, call: Promise<Value>): Promise<Value | undefined> {
  const { promise, resolve } = Promise.withResolvers<undefined>()
  const timer = clock.setTimer(BROKER_MS_MAX, () => resolve(undefined))
  return Promise.race([call, promise]).finally(() => timer.cancel())
}

export function isFinal(failure: ClientError): boolean {
  return !isRetriable(failure)
}
