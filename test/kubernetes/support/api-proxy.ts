import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { Agent, createServer, request } from 'node:https'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream'
import { createCa, issueCertificate } from '@samsa/security/issuing'

type Entry = Readonly<Record<string, string>>

interface Kubeconfig {
  readonly clusters: readonly [{ readonly cluster: Entry }]
  readonly users: readonly [{ readonly user: Entry }]
}

const HOST = '127.0.0.1'

/**
 * Starts a proxy to the Kubernetes API server and writes a kubeconfig file for it. Requests that the callback
 * rejects are not forwarded and get no response. Returns a function that closes the proxy.
 */
export async function startApiProxy(
  upstreamKubeconfig: string,
  path: string,
  admits: (call: IncomingMessage) => boolean,
): Promise<() => void> {
  const {
    server: target,
    agent,
    authorization: upstreamAuthorization,
  } = await upstreamOf(upstreamKubeconfig)
  const nowMs = Date.now()
  const ca = createCa({ subject: { CN: 'authority' }, nowMs })
  const own = issueCertificate(ca, { subject: { CN: 'proxy' }, hosts: [HOST], nowMs })
  const token = randomUUID()
  const server = createServer({ key: own.key, cert: own.chain[0] }, (call, response) => {
    const { authorization, host: _, ...headers } = call.headers
    if (authorization !== `Bearer ${token}`) return void response.writeHead(401).end()
    if (!admits(call)) return
    const sent = request(target, {
      path: call.url,
      method: call.method,
      headers: { ...headers, authorization: upstreamAuthorization },
      agent,
    })
    sent.on('error', () => response.destroy())
    sent.on('response', (upstreamResponse) => {
      // Discard the response if the client was killed while the proxy was forwarding its request.
      if (response.destroyed) return void upstreamResponse.destroy()
      response.writeHead(upstreamResponse.statusCode!, upstreamResponse.headers).flushHeaders()
      pipeline(upstreamResponse, response, () => {})
    })
    pipeline(call, sent, () => {})
  })
  await once(server.listen(0, HOST), 'listening')
  const clusterEntry = {
    server: `https://${HOST}:${(server.address() as AddressInfo).port}`,
    'certificate-authority-data': btoa(ca.chain[0]!),
  }
  const name = 'proxy'
  const config = {
    clusters: [{ name, cluster: clusterEntry }],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  }
  await writeFile(path, JSON.stringify(config), { mode: 0o600 })
  return () => {
    server.close().closeAllConnections()
    agent.destroy()
  }
}

/** Reads a kubeconfig in JSON that has a token. */
async function upstreamOf(
  path: string,
): Promise<{ server: string; agent: Agent; authorization: string }> {
  const {
    clusters: [{ cluster }],
    users: [{ user }],
  } = JSON.parse(await readFile(path, 'utf8')) as Kubeconfig
  const agent = new Agent({ keepAlive: true, ca: atob(cluster['certificate-authority-data']!) })
  return { server: cluster['server']!, agent, authorization: `Bearer ${user['token']}` }
}
