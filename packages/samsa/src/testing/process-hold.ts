import { clearInterval, setInterval } from '@samsa/base/node'

/** The interval of a timer that exists only to keep the process alive. It is longer than any test. */
const PERIOD_MS = 2_000_000_000

/**
 * Keeps the process alive until the promise settles. Test nodes do not keep it alive themselves, so that a node
 * that is never stopped cannot hang a test run.
 */
export async function holdingProcess<Value>(work: Promise<Value>): Promise<Value> {
  const hold = setInterval(() => {}, PERIOD_MS)
  try {
    return await work
  } finally {
    clearInterval(hold)
  }
}
