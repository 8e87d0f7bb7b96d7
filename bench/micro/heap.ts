import { PerformanceObserver } from 'node:perf_hooks'

const SAMPLES = 41
const RUNS = 200

/**
 * Returns the heap bytes that one call of the function allocates: the median of the samples without a garbage
 * collection. Off-heap memory, such as buffer contents, is not counted.
 */
export async function measureHeapBytes(run: () => unknown): Promise<number> {
  let collections = 0
  const observer = new PerformanceObserver((list) => (collections += list.getEntries().length))
  observer.observe({ entryTypes: ['gc'] })
  for (let warm = 0; warm < 20 * RUNS; warm++) run()
  const samples: number[] = []
  while (samples.length < SAMPLES) {
    // Wait for the next event loop turn, because Node.js reports garbage collections only between turns.
    await new Promise((resolve) => setImmediate(resolve))
    const collectionsBefore = collections
    const before = process.memoryUsage().heapUsed
    for (let index = 0; index < RUNS; index++) run()
    const bytes = process.memoryUsage().heapUsed - before
    await new Promise((resolve) => setImmediate(resolve))
    if (collections === collectionsBefore && bytes > 0) samples.push(bytes / RUNS)
  }
  observer.disconnect()
  return samples.sort((one, other) => one - other)[SAMPLES >> 1]!
}
