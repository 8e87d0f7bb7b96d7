import { LoadStats } from '../saturate/load-stats.ts'
import { newProducer } from './clients.ts'
import { callAtFixedRate } from './call-at-fixed-rate.ts'

const RECORDS_PER_SECOND = 5000
const RECORD_BYTES = 1024
/** Time to open connections and get a producer ID before measuring. */
const WARM_UP_SECONDS = 1

/** Produces 5,000 records per second and measures the latency from `send` to the acknowledgement. */
export async function produceAtFixedRate(
  bootstrap: string,
  topic: string,
  seconds: number,
): Promise<LoadStats> {
  const producer = newProducer(bootstrap)
  const value = Buffer.alloc(RECORD_BYTES, 'x')
  const tally = new LoadStats()
  let failure: Error | undefined
  const send = (): void => {
    const sentMs = performance.now()
    producer.send({ topic, value }).then(
      () => tally.add(RECORD_BYTES, performance.now() - sentMs),
      (error: Error) => (failure ??= error),
    )
  }
  await callAtFixedRate(RECORDS_PER_SECOND, WARM_UP_SECONDS, send)
  await producer.flush()
  tally.begin()
  await callAtFixedRate(RECORDS_PER_SECOND, seconds, send)
  await producer.close()
  if (failure !== undefined) throw failure
  return tally
}
