import { measureCpuSeconds } from '../cluster/clusters.ts'
import { type FilledTopic, reassignFromSource, withFilledTopic } from './reassignment.ts'
import { produceDuring } from './steady-producer.ts'
import type { OperationsContext } from './operations-context.ts'

const PARTITIONS = 100
/** Size of the warm-up reassignment, as a fraction of the measured one's data size. */
const WARM_UP_SHARE = 0.1

/** Measures an unthrottled reassignment of all partitions off one broker while a producer writes to them. */
export async function emptyBroker({
  cluster,
  gigabytes,
  record,
}: OperationsContext): Promise<void> {
  const measure = async (filled: FilledTopic) => {
    let [seconds, cpuSeconds] = [0, 0]
    const produced = await produceDuring(cluster.bootstrap, filled.topic, async () => {
      const byNode = await measureCpuSeconds(
        cluster,
        async () => (seconds = await reassignFromSource(filled)),
      )
      cpuSeconds = byNode.reduce((sum, one) => sum + one)
    })
    return { ...produced, seconds, cpuSeconds }
  }
  const empty = (bytes: number) =>
    withFilledTopic(cluster, { partitions: PARTITIONS, bytes }, measure)
  await empty(gigabytes * 1e9 * WARM_UP_SHARE)
  const { cpuSeconds, failed, latencies, seconds } = await empty(gigabytes * 1e9)
  const what = `emptying ${gigabytes} GB`
  record(`${what}: s`, seconds, { of: 'ratio', max: 1 })
  record(`${what}: CPU s, all nodes`, cpuSeconds, { of: 'ratio', max: 0.6 })
  record(`${what}: producer's p99 ms`, latencies.quantile(0.99), { of: 'ratio', max: 1 })
  record(`${what}: producer's max ms`, latencies.quantile(1))
  record(`${what}: failed records`, failed, { of: 'value', max: 0 })
}
