import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type Address, addressText, type Metrics } from '@samsa/base'
import { metricsText } from '../runtime/metrics-text.ts'
import { SettingsError } from '../runtime/settings-error.ts'

const CONNECTIONS_MAX = 64
const SILENCE_MS_MAX = 10_000

export interface HealthPort {
  readonly address: Address
  close(): void
}

/** Serves /healthy, /ready and /metrics. An empty host means all addresses. Rejects with `SettingsError`. */
export async function openHealthPort(
  { host, port }: Address,
  metrics: Metrics,
  isReady: () => boolean,
): Promise<HealthPort> {
  const pageAt = (path: string | undefined): [status: number, text: string] => {
    if (path === '/healthy') return [200, 'healthy\n']
    if (path === '/ready') return isReady() ? [200, 'ready\n'] : [503, 'not ready\n']
    if (path === '/metrics') return [200, metricsText(metrics)]
    return [404, 'Not found. Available paths: /healthy, /ready and /metrics.\n']
  }
  const server = createServer((request, response) => {
    const [status, text] = pageAt(request.url?.split('?')[0])
    response.writeHead(status, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' })
    response.end(text)
  })
  server.maxConnections = CONNECTIONS_MAX
  server.timeout = SILENCE_MS_MAX
  server.listen({ port, ...(host !== '' && { host }) })
  await once(server, 'listening').catch((cause: unknown) => {
    const { code } = cause as NodeJS.ErrnoException
    throw new SettingsError(
      `cannot listen on ${addressText({ host, port })} (${code}). Choose another address with --http-address.`,
      { cause },
    )
  })
  return {
    address: { host, port: (server.address() as AddressInfo).port },
    close: () => server.close().closeAllConnections(),
  }
}
