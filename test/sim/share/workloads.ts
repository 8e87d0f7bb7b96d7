import { isRetriable, Producer, type ProducerRecord } from '@samsa/client'
import { type AcknowledgeType, ShareConsumer, type ShareRecord } from '@samsa/client/share'
import { errorName } from '@samsa/protocol'
import { ensureClientError } from '../../support/client-errors.ts'
import type { ClientIncarnation } from '../cluster/cluster-client.ts'
import { recordKey, type ShareHistory } from './share-history.ts'
import { GROUP, textOf, TOPIC } from './share-world.ts'

export const PARTITIONS = 3
const PRODUCE_PAUSE_MS_MAX = 1200

/** What the workers report to the run. */
export interface WorkerLog {
  readonly history: ShareHistory
  readonly polled: ShareRecord[]
  readonly confirmedAccepts: string[]
  readonly countEvent: (what: string) => void
  readonly trace: (what: string) => void
}

/** A record's value starts with what a worker does with it. */
function nextRecords({ name, random, nowMs }: ClientIncarnation): ProducerRecord[] {
  const partition = random.integer(PARTITIONS)
  return Array.from({ length: random.between(1, random.chance(0.1) ? 60 : 8) }, (_, index) => {
    const kind = random.chance(0.003) ? 'crash' : random.chance(0.03) ? 'reject' : 'work'
    return { topic: TOPIC, partition, value: `${kind} ${name} ${nowMs()} ${index}` }
  })
}

/** A failed write needs no handling, because the checks compare the deliveries with what is in the log. */
export async function produce(client: ClientIncarnation): Promise<void> {
  await using producer = new Producer({ ...client.options, deliveryMsMax: 20_000 })
  while (!client.isOver) {
    await producer.sendAll(nextRecords(client)).catch(ensureClientError)
    await client.sleep(client.random.integer(PRODUCE_PAUSE_MS_MAX))
  }
}

/** Commits and aborts transactions. After any error it starts a new producer, which aborts the open transaction. */
export async function transact(
  client: ClientIncarnation,
  countEvent: (what: string) => void,
): Promise<void> {
  const options = {
    transactionalId: 'producer',
    transactionTimeoutMs: 10_000,
    deliveryMsMax: 10_000,
  }
  while (!client.isOver) {
    const producer = new Producer({ ...client.options, ...options })
    try {
      await producer.initTransactions()
      while (!client.isOver) {
        producer.beginTransaction()
        await producer.sendAll([...nextRecords(client), ...nextRecords(client)])
        await client.sleep(client.random.integer(PRODUCE_PAUSE_MS_MAX))
        const isAborted = client.random.chance(0.4)
        await (isAborted ? producer.abortTransaction() : producer.commitTransaction())
        countEvent(`a transaction is ${isAborted ? 'aborted' : 'committed'}`)
        await client.sleep(client.random.integer(PRODUCE_PAUSE_MS_MAX))
      }
    } catch (error) {
      ensureClientError(error)
    }
    await producer.close().catch(ensureClientError)
  }
}

/** Processes records concurrently, and sometimes closes its consumer or crashes. */
export async function work(client: ClientIncarnation, log: WorkerLog): Promise<void> {
  const { random, options, name } = client
  while (!client.isOver) {
    const consumer = new ShareConsumer({
      ...options,
      net: log.history.observe(name, options),
      groupId: GROUP,
      acquireMode: random.pick(['batch_optimized', 'record_limit'] as const),
      shortFetchWaitMsMax: 250,
    })
    consumer.subscribe([TOPIC])
    const jobsMax = random.pick([2, 10, 50])
    const jobs = new Set<Promise<void>>()
    while (!client.isOver && !random.chance(0.01)) {
      if (jobs.size >= jobsMax) await Promise.race(jobs)
      const records = await consumer.poll(1000, jobsMax - jobs.size).catch((error: unknown) => {
        if (!isRetriable(error)) throw error
        return []
      })
      log.polled.push(...records)
      if (records.some(({ value }) => textOf(value)!.startsWith('crash'))) {
        log.countEvent('a record crashes a worker')
        consumer.abort()
        break
      }
      for (const record of records) {
        const job = runJob(client, consumer, record, log).then(() => void jobs.delete(job))
        jobs.add(job)
      }
    }
    await consumer.close()
    await Promise.all(jobs)
  }
}

async function runJob(
  client: ClientIncarnation,
  consumer: ShareConsumer,
  record: ShareRecord,
  log: WorkerLog,
): Promise<void> {
  const { random } = client
  const key = recordKey(record.partition, record.offset)
  const acknowledge = async (type: AcknowledgeType): Promise<void> => {
    const [result] = await consumer.acknowledge([record], type, random.pick([0, 0, 200]))
    const { error } = result!
    const outcome =
      error === undefined
        ? 'is confirmed'
        : `fails with ${error.errorCode === 0 ? error.code : errorName(error.errorCode)}`
    log.countEvent(`${type} ${outcome}`)
    log.trace(`${client.name}: ${type} of ${key}, delivery ${record.deliveryCount}, ${outcome}`)
    if (type === 'accept' && error === undefined) log.confirmedAccepts.push(key)
  }
  await client.sleep(random.pick([0, 0, 50, 200]))
  const percentile = random.integer(100)
  if (percentile < 2) {
    for (let renewals = 0; renewals < 3; renewals++) {
      await client.sleep(record.lockMs / 2)
      await acknowledge('renew')
    }
  } else if (percentile < 4) {
    // The acknowledgement races with the end of the lock.
    await client.sleep(Math.max(0, consumer.lockLeftMs(record) + random.between(-300, 100)))
  }
  const isRejected = textOf(record.value)!.startsWith('reject')
  await acknowledge(isRejected ? 'reject' : random.chance(0.1) ? 'release' : 'accept')
}
