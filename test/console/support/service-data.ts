/** Fills a cluster, its registry and its Connect worker, for the tests of their screens and of authorization. */
import type { ProducerOptions } from '@samsa/client'
import { passwordLogin } from '@samsa/security'
import { createClientOptions } from './clients.ts'

export function clientOptionsOf(
  brokers: readonly string[],
  user: string,
  password: string,
): ProducerOptions {
  const options = createClientOptions(brokers)
  const login = passwordLogin('SCRAM-SHA-512', user, password, options.random)
  return { ...options, security: { login } }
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
