import { createNodeDoors } from '@samsa/base/node'
import { ClientConnection } from '@samsa/client/connection'
import {
  errorName,
  produceApi,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
  recordsOf,
} from '@samsa/protocol'
import { clientProperties, readSaslLogin } from '@samsa/security'
import { batch } from '../../support/inputs/batches.ts'
import { PlainClient } from '../../support/plain-client.ts'
import { loginProperties, type ScramLogin } from './client-settings.ts'
import { SecurityToolRunner } from './security-tool-runner.ts'
import type { SampleServer } from './reported-state.ts'

/**
 * A test user with SCRAM credentials, a delegation token and a tiny quota. It may write to the topic `<user>-open`,
 * but not to `<user>-closed`.
 */
export interface Tenant {
  readonly name: string
  readonly token: ScramLogin
}

/** For each way of logging in, the result of a test user's writes to one permitted and one forbidden topic. */
export type ProduceResults = Readonly<Record<'password' | 'token' | 'wrongPassword', string>>

/** The last Produce version that identifies topics by name. */
const PRODUCE_VERSION = 12

export async function createTenant(
  { shell, directory, port, saslPort }: SampleServer,
  name: string,
): Promise<Tenant> {
  const client = await PlainClient.open({ host: '127.0.0.1', port })
  await client.createTopic(`${name}-open`, 1).finally(() => client.close())
  const side = new SecurityToolRunner(shell, directory, (listener) =>
    listener === 'PLAINTEXT' ? port : saslPort,
  )
  await side.runAll(
    `kafka-configs --alter --user ${name} --add-config SCRAM-SHA-256=[password=${name}-secret]`,
    `kafka-configs --alter --user ${name} --add-config producer_byte_rate=1`,
    `kafka-acls --add --allow-principal User:${name} --topic ${name}- --resource-pattern-type prefixed`,
    `kafka-acls --add --deny-principal User:${name} --topic ${name}-closed`,
    `kafka-delegation-tokens --create --max-life-time-period -1 as ${name}`,
  )
  return { name, token: side.token! }
}

export async function produceAsTenant(
  { saslPort }: SampleServer,
  { name, token }: Tenant,
): Promise<ProduceResults> {
  const attempt = (login: ScramLogin): Promise<string> =>
    produceAs(saslPort, name, login).catch(String)
  return {
    wrongPassword: await attempt({ username: name, password: 'wrong' }),
    password: await attempt({ username: name, password: `${name}-secret` }),
    token: await attempt(token),
  }
}

async function produceAs(port: number, tenant: string, login: ScramLogin): Promise<string> {
  const doors = createNodeDoors()
  const security = {
    login: readSaslLogin(clientProperties(new Map(Object.entries(loginProperties(login)))), doors),
  }
  const options = {
    ...doors,
    security,
    clientId: 'tenant',
    requestMsMax: 20_000,
    responseBytesMax: 65_536,
  }
  const connection = await ClientConnection.open({ host: '127.0.0.1', port }, options)
  const topicData = ['open', 'closed'].map((topic) => {
    const partition = produceRequestTopicPartition({ index: 0, records: recordsOf(batch()) })
    return produceRequestTopic({ name: `${tenant}-${topic}`, partitionData: [partition] })
  })
  const { responses, throttleTimeMs } = await connection
    .send(produceApi, PRODUCE_VERSION, produceRequest({ acks: -1, timeoutMs: 20_000, topicData }))
    .finally(() => connection.close())
  const codes = responses.map(
    ({ name, partitionResponses }) =>
      `${name.slice(tenant.length + 1)}: ${errorName(partitionResponses[0]!.errorCode)}`,
  )
  return [...codes.toSorted(), throttleTimeMs > 0 ? 'throttled' : 'not throttled'].join(', ')
}
