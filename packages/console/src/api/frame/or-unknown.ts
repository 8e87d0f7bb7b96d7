import { BrokerError, type Clock } from '@samsa/base'

const WAIT_MS_DEFAULT = 3000

/** Resolves with undefined if Kafka rejects a request or is slow, so that one missing figure does not hide a page. */
export function orUnknown<Value>(
  clock: Clock,
  request: Promise<Value>,
  waitMsMax: number = WAIT_MS_DEFAULT,
): Promise<Value | undefined> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(waitMsMax, () => resolve(undefined))
    void request
      .then(resolve, (error: unknown) =>
        error instanceof BrokerError ? resolve(undefined) : reject(error),
      )
      .finally(() => timer.cancel())
  })
}
