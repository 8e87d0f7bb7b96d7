import { Producer } from '@samsa/client'
import { ensureClientError } from '../../support/client-errors.ts'
import type { ClientIncarnation } from '../cluster/cluster-client.ts'
import { type Ledger, PARTITIONS, TOPIC, type Transaction } from './ledger.ts'

const PAUSE_MS_MAX = 700

export async function writeBatch(
  client: ClientIncarnation,
  producer: Producer,
  ledger: Ledger,
  transaction?: Transaction,
): Promise<void> {
  const partition = client.random.pick(PARTITIONS)
  const records = Array.from({ length: client.random.between(1, 3) }, () =>
    ledger.add(partition, transaction),
  )
  const results = await producer.sendAll(
    records.map(({ timestamp, value }) => ({ topic: TOPIC, partition, timestamp, value })),
  )
  for (const [index, { offset }] of results.entries()) ledger.acknowledge(records[index]!, offset)
  await client.sleep(client.random.integer(PAUSE_MS_MAX))
}

export async function produce(client: ClientIncarnation, ledger: Ledger): Promise<void> {
  await using producer = new Producer({ ...client.options, deliveryMsMax: 20_000 })
  while (!client.isOver) await writeBatch(client, producer, ledger).catch(ensureClientError)
}

/** Commits and aborts transactions that often span segments. After any error it starts a new producer. */
export async function transact(
  client: ClientIncarnation,
  ledger: Ledger,
  countEvent: (what: string) => void,
): Promise<void> {
  const options = { transactionalId: 'a', transactionTimeoutMs: 10_000, deliveryMsMax: 10_000 }
  while (!client.isOver) {
    const producer = new Producer({ ...client.options, ...options })
    try {
      await producer.initTransactions()
      while (!client.isOver) {
        const transaction: Transaction = { state: 'uncommitted' }
        producer.beginTransaction()
        for (let left = client.random.between(1, 6); left > 0 && !client.isOver; left--)
          await writeBatch(client, producer, ledger, transaction)
        if (client.random.chance(0.5)) await producer.abortTransaction()
        else {
          transaction.state = 'committing'
          await producer.commitTransaction()
          transaction.state = 'committed'
        }
        countEvent(
          `a transaction is ${transaction.state === 'committed' ? 'committed' : 'aborted'}`,
        )
        await client.sleep(client.random.integer(2 * PAUSE_MS_MAX))
      }
    } catch (error) {
      ensureClientError(error)
    }
    await producer.close().catch(ensureClientError)
  }
}
