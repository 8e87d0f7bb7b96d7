// docs/internals/workspace-packages.md links to this test as an example.
import { silentLogger } from '@samsa/base'
import { formatNode, loneNodeConfig, startNode } from '@samsa/broker'
import { createBatchTools } from '@samsa/broker/server'
import { Consumer, Producer } from '@samsa/client'
import { Simulation } from '@samsa/testkit'
import { expect, test } from 'vitest'

// Disable native code so that runs are identical on every machine.
const portable = { nativeCrc32c: undefined, lz4WasmBytes: undefined, reuseContexts: false }
const tools = createBatchTools(portable)

test('produced records are stored, over a connection that was reset, in virtual time', async () => {
  const simulation = new Simulation({ seed: 1 })
  const { doors } = simulation.host('node')
  const { net, clock, random } = simulation.host('client').doors
  const config = loneNodeConfig({ logDir: '/data', host: 'node', port: 9092 })
  const values = await simulation.complete(async () => {
    await formatNode({ config, doors, tools })
    const node = await startNode({ config, doors, tools, logger: silentLogger })
    const bootstrap = [{ host: 'node', port: 9092 }]
    const common = { net, clock, random, tools, bootstrap, clientId: 'test' }
    const producer = new Producer(common)
    await producer.send({ topic: 'greetings', key: null, value: Buffer.from('hello') })
    simulation.network.reset('client', 'node')
    const consumer = new Consumer({ ...common, groupId: 'readers', offsetReset: 'earliest' })
    consumer.subscribe(['greetings'])
    const records = await consumer.poll(60_000)
    await Promise.all([producer.close(), consumer.close()])
    await node.stop()
    return records.map(({ value }) => Buffer.from(value ?? []).toString())
  })
  expect(values).toEqual(['hello'])
})
