import { silentLogger } from '@samsa/base'
import { startNode } from '@samsa/broker'
import { Producer } from '@samsa/client'
import { Simulation } from '@samsa/testkit'
import { FailingDisk } from '@samsa/testkit/failing-disk'
import { expect, test } from 'vitest'
import { getPage } from '../../support/http-page.ts'
import {
  formatHost,
  simulatedConfig,
  simulatedTools,
  startSimulatedNode,
} from '../support/simulated-node.ts'

const HTTP = { host: 'node', port: 9404 }

test('a long log recovery can be monitored over HTTP until the node is ready', async () => {
  const simulation = new Simulation({ seed: 1 })
  const [host, client] = [simulation.host('node'), simulation.host('client')]
  const { clock, net, random } = client.doors
  const tools = simulatedTools()
  const get = (path: string) => getPage(net, HTTP, path)
  const seen = await simulation.complete(async () => {
    await formatHost(host.doors)
    const first = await startSimulatedNode(host)
    const bootstrap = [{ host: 'node', port: 9092 }]
    const producer = new Producer({ net, clock, random, tools, bootstrap, clientId: 'test' })
    for (const topic of ['one', 'two', 'three']) {
      await producer.send({ topic, key: null, value: Buffer.from('hello') })
    }
    await producer.close()
    await first.abandon()

    const slow = new FailingDisk(host.doors.disk)
    const held = slow.hold(['open'], /two-0.+\.log$/)
    const starting = startNode({
      config: simulatedConfig([`samsa.http.address=${HTTP.port}`]),
      doors: { ...host.doors, disk: slow.disk },
      logger: silentLogger,
      tools,
    })
    while (held.paths.size === 0) await new Promise<void>((next) => clock.setTimer(10, next))
    await new Promise<void>((next) => clock.setTimer(1000, next))
    const [live, waiting] = [await get('/livez'), await get('/readyz')]
    held.release()
    const node = await starting
    const ready = await get('/readyz')
    await node.stop()
    return { live, waiting, ready, gone: await get('/readyz') }
  })
  expect(seen.live).toEqual({ status: 200, text: '{"status":"alive"}\n' })
  expect(seen.waiting.status).toBe(503)
  expect(JSON.parse(seen.waiting.text)).toMatchObject({
    status: 'starting',
    reason: expect.stringMatching(/^loading logs: 2 of 3, \d+ bytes checked$/) as string,
    logs: { found: 3, loaded: 2 },
  })
  expect(seen.ready).toEqual({
    status: 200,
    text: '{"status":"ready","quorum":{"state":"leader","leader":1,"epoch":2},"offlinePartitions":0,"underReplicatedPartitions":0}\n',
  })
  expect(seen.gone.status).toBe(-1)
})
