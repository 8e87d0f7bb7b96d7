/** Resolves like the promise, or with undefined once the signal is aborted. A later rejection is dropped. */
export function untilAborted<Value>(
  promise: Promise<Value>,
  signal: AbortSignal,
): Promise<Value | undefined> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => resolve(undefined)
    if (signal.aborted) onAbort()
    else signal.addEventListener('abort', onAbort, { once: true })
    void promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort))
  })
}

/** The delay before a retry, which doubles with each consecutive failure. */
export function backoffMsOf(failuresCount: number, delayMsMax: number): number {
  return Math.min(300 * 2 ** (failuresCount - 1), delayMsMax)
}
