import type { KnownTopic } from '@samsa/client'
import { newProducer } from '../cluster/clients.ts'
import { callAtFixedRate } from '../cluster/call-at-fixed-rate.ts'
import { progress } from '../progress.ts'
import { LoadStats } from '../saturate/load-stats.ts'

const RECORDS_PER_SECOND = 1000
const RECORD_BYTES = 1024
const WARM_UP_SECONDS = 2

export interface Produced {
  /** Latencies from `send` to the acknowledgement. */
  readonly latencies: LoadStats
  /** Latencies of the records that were sent while the measured operation was in progress. */
  readonly criticalLatencies: LoadStats
  /** Number of acknowledged records, including the warm-up. */
  readonly acknowledged: number
  readonly failed: number
}

/**
 * Produces 1,000 records per second while the callback runs. Partitions take turns, so that a pause of any
 * partition shows in the latencies.
 */
export async function produceDuring(
  bootstrap: string,
  { name: topic, partitions }: KnownTopic,
  work: () => Promise<void>,
  isCritical: () => boolean = () => false,
): Promise<Produced> {
  const producer = newProducer(bootstrap)
  const value = Buffer.alloc(RECORD_BYTES, 'x')
  const [latencies, criticalLatencies] = [new LoadStats(), new LoadStats()]
  let [sent, acknowledged, failed] = [0, 0, 0]
  const send = (): void => {
    const sentMs = performance.now()
    const tallies = isCritical() ? [latencies, criticalLatencies] : [latencies]
    producer.send({ topic, partition: sent++ % partitions.length, value }).then(
      () => {
        acknowledged++
        for (const tally of tallies) tally.addLatency(performance.now() - sentMs)
      },
      (error: Error) => void (failed++ === 0 && progress(error.message)),
    )
  }
  await callAtFixedRate(RECORDS_PER_SECOND, WARM_UP_SECONDS, send)
  await producer.flush()
  latencies.begin()
  criticalLatencies.begin()
  const done = new AbortController()
  const sending = callAtFixedRate(RECORDS_PER_SECOND, Infinity, send, done.signal)
  try {
    await work()
  } finally {
    done.abort()
    await sending
    await producer.close()
  }
  return { latencies, criticalLatencies, acknowledged, failed }
}
