const POLL_MS = 20

/**
 * Polls `check` until it returns a value other than `undefined`. After `timeoutMs` it throws an error that names
 * `condition`. An exception from `check` ends the wait immediately.
 */
export async function eventually<Value>(
  condition: string,
  check: () => Value | undefined | Promise<Value | undefined>,
  timeoutMs: number = 30_000,
): Promise<Value> {
  const deadline = Date.now() + timeoutMs
  for (;;) {
    const value = await check()
    if (value !== undefined) return value
    if (Date.now() > deadline)
      throw new Error(`timed out after ${timeoutMs} ms waiting until: ${condition}`)
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  }
}
