import { clearInterval, setInterval } from '@samsa/base/node'

/** The interval of a timer that exists only to keep the process alive. It is longer than any test. */
const PERIOD_MS = 2_000_000_000

/**
 * Keeps the process alive until `work` settles. The nodes themselves do not, so that a forgotten node cannot hang a
 * test run.
 */
export async function holdingProcess<Value>(work: Promise<Value>): Promise<Value> {
  const hold = setInterval(() => {}, PERIOD_MS)
  try {
    return await work
  } finally {
    clearInterval(hold)
  }
}
