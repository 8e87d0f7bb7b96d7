/** Tests a transaction coordinator whose epoch is lower than one that a partition has seen. */
import { entryLogger, sleep } from '@samsa/base'
import { Producer, valueOf } from '@samsa/client'
import { expect, test } from 'vitest'
import { inClientWorld } from '../support/client-world.ts'
import { startSimulatedNode } from '../support/simulated-node.ts'

const orders = { topic: 'orders', partition: 0 }

test('a coordinator whose epoch is too low advises a restart, which completes the transaction', async () => {
  const overrides = ['transaction.state.log.num.partitions=1']
  await inClientWorld(
    1,
    async (world) => {
      const { admin, clock, host } = world
      const warnings: string[] = []
      const logger = entryLogger('warn', ({ message }) => void warnings.push(message))
      const start = () =>
        startSimulatedNode(host, [`advertised.listeners=PLAINTEXT://${host.name}:9092`], logger)
      const describe = async () => valueOf((await admin.describeTransactions(['id'])).get('id')!)
      await admin.createTopic({ name: 'orders', partitions: 1 })
      const producer = new Producer({ ...world.options(), transactionalId: 'id' })
      await producer.initTransactions()
      await world.node.stop()
      let node = await start()

      // Write an abort marker with a higher coordinator epoch than the coordinator's own. Restoring older cluster
      // metadata would leave the partition in the same state.
      const { producerId, producerEpoch } = await describe()
      const [state] = (await admin.describeTopic('__transaction_state')).partitions
      const coordinatorEpoch = state!.leaderEpoch + 1
      await admin.abortTransaction({ ...orders, producerId, producerEpoch, coordinatorEpoch })
      producer.beginTransaction()
      await producer.send({ ...orders, value: 'a' })
      await producer.commitTransaction()
      await producer.close()
      await sleep(clock, 31_000)
      expect((await describe()).state).toBe('PrepareCommit')
      expect(warnings).toContainEqual(expect.stringContaining('restart the broker that logs'))

      await node.stop()
      node = await start()
      while ((await describe()).state !== 'CompleteCommit') await sleep(clock, 100)
      await node.stop()
    },
    overrides,
  )
})
