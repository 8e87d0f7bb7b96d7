import { assignRoundRobin, newProducer, withTopic } from '../cluster/clients.ts'
import { measureCpuSeconds, NODE_IDS } from '../cluster/clusters.ts'
import { type CoordinatorsContext, quantile, ROUNDS, runLoops, sum } from './context.ts'

const PRODUCERS = 4
const PARTITIONS = 6
const TRANSACTION_RECORDS = 100
const RECORD_BYTES = 1024

/** Each producer commits transactions back to back, each with records for every partition. */
export function measureTransactions(context: CoordinatorsContext): Promise<void> {
  const { cluster, record, seconds, warmSeconds } = context
  const assignment = assignRoundRobin(NODE_IDS, PARTITIONS, NODE_IDS.length)
  return withTopic(cluster.bootstrap, assignment, async ({ name: topic }) => {
    const value = Buffer.alloc(RECORD_BYTES, 'x')
    const producers = Array.from({ length: PRODUCERS }, (_, index) =>
      newProducer(cluster.bootstrap, { transactionalId: `bench-${index}`, batchBytesMax: 65_536 }),
    )
    await Promise.all(producers.map((producer) => producer.initTransactions()))
    const commitMs: number[] = []
    const totalMs: number[] = []
    const steps = producers.map((producer) => async () => {
      const startMs = performance.now()
      producer.beginTransaction()
      const sent = Array.from({ length: TRANSACTION_RECORDS }, (_, index) =>
        producer.send({ topic, partition: index % PARTITIONS, value }),
      )
      await Promise.all([...sent, producer.flush()])
      const flushedMs = performance.now()
      await producer.commitTransaction()
      commitMs.push(performance.now() - flushedMs)
      totalMs.push(performance.now() - startMs)
    })
    await runLoops(warmSeconds, steps)
    for (let round = 0; round < ROUNDS; round++) {
      commitMs.length = totalMs.length = 0
      let rate = 0
      const cpu = await measureCpuSeconds(
        cluster,
        async () => (rate = await runLoops(seconds, steps)),
      )
      record('transactions: records/s', rate * TRANSACTION_RECORDS, { of: 'ratio', min: 1.5 })
      record('transactions: commit p99 ms', quantile(commitMs, 0.99), { of: 'ratio', max: 0.5 })
      record('transactions: begin to commit, p99 ms', quantile(totalMs, 0.99))
      record('transactions: begin to commit, longest ms', quantile(totalMs, 1))
      record('transactions: broker CPU ms each', (1000 * sum(cpu)) / totalMs.length)
    }
    await Promise.all(producers.map((producer) => producer.close()))
  })
}
