import { type Logger, nodeId, silentLogger } from '@samsa/base'
import type { DialResult } from '@samsa/metadata'
import { Cluster } from '@samsa/metadata/test-support'
import { registerBrokerRecord, registerBrokerRecordSchema } from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import { expect, test } from 'vitest'
import { checkReach } from '../../src/registration/reach-check.ts'

async function warningsWith(
  others: number,
  dialResult: DialResult,
  [host, otherHost] = ['no-such-host', 'other'],
): Promise<readonly string[]> {
  const cluster = new Cluster()
  for (let id = 1; id <= others + 1; id++) {
    const endpoint = {
      name: 'INSIDE',
      host: id === 1 ? host : otherHost,
      port: 9092,
      securityProtocol: 0,
      unknownTaggedFields: null,
    }
    const record = registerBrokerRecord({ brokerId: nodeId(id), endPoints: [endpoint] })
    cluster.commit([metadataRecord(registerBrokerRecordSchema, record)])
  }
  const logged: string[] = []
  const logger: Logger = { ...silentLogger, log: (_level, message) => logged.push(message) }
  await checkReach({
    dial: () => Promise.resolve(dialResult),
    logger,
    cluster: cluster.image.cluster,
    endpoints: [{ name: 'INSIDE', host, port: 9092, securityProtocol: 0 }],
    interBrokerListenerName: 'INSIDE',
  })
  return logged
}

test('a broker in a cluster warns if its advertised address is unreachable', async () => {
  const [logged] = await warningsWith(1, 'unknown')
  expect(logged).toContain('INSIDE://no-such-host:9092')
  expect(logged).toContain('correct advertised.listeners')
  expect(await warningsWith(1, 'reached')).toEqual([])
  expect(await warningsWith(0, 'refused')).toEqual([])
})

test('a broker warns if it advertises localhost to brokers on other machines', async () => {
  const [logged] = await warningsWith(1, 'reached', ['localhost', 'kafka-2'])
  expect(logged).toMatch(/INSIDE:\/\/localhost:9092.* is at kafka-2/)
  expect(await warningsWith(1, 'reached', ['localhost', '127.0.0.1'])).toEqual([])
})
