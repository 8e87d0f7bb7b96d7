import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/**
 * Returns the size of V8's heap and array buffers without garbage, which the process's RSS would include. It collects
 * until the size stops falling, because buffers are swept concurrently and may be counted until the next collection.
 */
export function measureLiveBytes(): number {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  let least = Infinity
  for (;;) {
    collect()
    const { heapUsed, arrayBuffers } = process.memoryUsage()
    if (heapUsed + arrayBuffers >= least) return least
    least = heapUsed + arrayBuffers
  }
}
