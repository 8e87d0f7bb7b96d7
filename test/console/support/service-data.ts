/** Fills a cluster, its registry and its Connect worker, for the tests of their screens and of authorization. */
import { NodeClock, NodeNet, NodeRandom } from '@samsa/base/node'
import type { ClusterOptions } from '@samsa/client'
import { passwordLogin } from '@samsa/security'

export function clientOptionsOf(
  brokers: readonly string[],
  user: string,
  password: string,
): ClusterOptions {
  const random = new NodeRandom()
  const bootstrap = brokers.map((each) => ({
    host: each.split(':')[0]!,
    port: Number(each.split(':')[1]),
  }))
  const sasl = passwordLogin('SCRAM-SHA-512', user, password, random)
  return { clock: new NodeClock(), net: new NodeNet(), random, bootstrap, clientId: 'test', sasl }
}

/** Sends a request to the registry or Connect, and throws unless it succeeds. */
export async function sendJson(method: string, url: string, body?: object): Promise<unknown> {
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(url, {
    method,
    headers,
    ...(body && { body: JSON.stringify(body) }),
  })
  const text = await response.text()
  if (!response.ok) throw new Error(`${method} ${url}: ${response.status} ${text}`)
  return text === '' ? undefined : JSON.parse(text)
}

/** Registers an Avro record, and returns its schema ID. */
export async function registerRecord(
  registry: string,
  subject: string,
  name: string,
  fields: readonly object[],
): Promise<number> {
  const schema = JSON.stringify({ type: 'record', name, namespace: 'com.shop', fields })
  return (
    (await sendJson('POST', `${registry}/subjects/${subject}/versions`, { schema })) as {
      id: number
    }
  ).id
}
