import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { Agent, createServer, request } from 'node:https'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream'
import { createCa, issueCertificate } from '@samsa/security/issuing'
import type { KubeCluster } from './kube-cluster.ts'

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
  cluster: KubeCluster,
  path: string,
  admits: (call: IncomingMessage) => boolean,
): Promise<() => void> {
  const { server: target, agent } = await upstreamOf(cluster)
  const nowMs = Date.now()
  const ca = createCa({ subject: { CN: 'authority' }, nowMs })
  const own = issueCertificate(ca, { subject: { CN: 'proxy' }, hosts: [HOST], nowMs })
  const token = randomUUID()
  const server = createServer({ key: own.key, cert: own.chain[0] }, (call, response) => {
    const { authorization, host: _, ...headers } = call.headers
    if (authorization !== `Bearer ${token}`) return void response.writeHead(401).end()
    if (!admits(call)) return
    const sent = request(target, { path: call.url, method: call.method, headers, agent })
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

async function upstreamOf(cluster: KubeCluster): Promise<{ server: string; agent: Agent }> {
  const text = await cluster.kubectl(['config', 'view', '--flatten', '--output', 'json'])
  const { clusters, users } = JSON.parse(text) as Kubeconfig
  const entry = { ...clusters[0].cluster, ...users[0].user }
  const pem = (key: string): string => atob(entry[`${key}-data`]!)
  const [ca, cert, key] = ['certificate-authority', 'client-certificate', 'client-key'].map(pem)
  return { server: entry['server']!, agent: new Agent({ keepAlive: true, ca, cert, key }) }
}
