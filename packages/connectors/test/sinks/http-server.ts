import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http'
import { createServer as createHttpsServer, type ServerOptions } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'

export interface Received {
  readonly method: string
  readonly path: string
  readonly headers: IncomingHttpHeaders
  readonly body: string
  readonly atMs: number
  readonly clientPort: number
}

export interface Reply {
  readonly status?: number
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
}

/** Starts a server for one test that records its requests. A reply of null leaves a request without a response. */
export async function startHttpServer(
  reply: (request: Received, index: number) => Reply | null = () => ({}),
  tls?: ServerOptions,
): Promise<{ readonly url: string; readonly requests: readonly Received[] }> {
  const requests: Received[] = []
  const listener: RequestListener = (incoming, outgoing) => {
    void text(incoming).then((body) => {
      const { method = '', url: path = '', headers, socket } = incoming
      const request = {
        method,
        path,
        headers,
        body,
        atMs: performance.now(),
        clientPort: socket.remotePort!,
      }
      const response = reply(request, requests.push(request) - 1)
      return (
        response && outgoing.writeHead(response.status ?? 200, response.headers).end(response.body)
      )
    })
  }
  const server = tls === undefined ? createServer(listener) : createHttpsServer(tls, listener)
  // On a busy machine, closing an idle connection races with the client's next request.
  server.keepAliveTimeout = 0
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const { port } = server.address() as AddressInfo
  return { url: `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}`, requests }
}
