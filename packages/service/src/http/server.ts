import { createServer, type RequestListener, type Server, STATUS_CODES } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import { createServer as createTlsServer, type ServerOptions } from 'node:https'
import type { Duplex } from 'node:stream'
import { type Address, addressText, type Clock, NetError, type NetFailure } from '@samsa/base'
import { Dispatcher } from './dispatcher.ts'
import type { HttpServerOptions, HttpTls } from './options.ts'
import { createRouter } from './router.ts'
import { tlsOptionsOf } from './tls.ts'

export interface HttpServer {
  /** The bound address, with the actual port if port 0 was requested. */
  readonly address: Address
  readonly activeConnections: number
  readonly activeRequests: number
  /** Stops accepting, waits up to `graceMs` for the requests in flight, and closes all connections. */
  stop(clock: Clock, graceMs: number): Promise<void>
}

/** Starts an HTTP/1.1 server. Rejects with `NetError`. */
export async function startHttpServer(options: HttpServerOptions): Promise<HttpServer> {
  const dispatcher = new Dispatcher(options)
  const server = createNodeServer(
    options,
    createRouter(options.routes, dispatcher, options.servesHead ?? false),
  )
  const sockets = new Set<Socket>()
  server.on('connection', (socket: Socket) => {
    sockets.add(socket)
    socket.once('close', () => sockets.delete(socket))
  })
  // Node.js ends a connection once its client stops sending. With TLS, that can be in the turn of the request.
  server.on('secureConnection', (socket: Socket) =>
    socket.prependListener('end', () => dispatcher.respondToReady()),
  )
  const port = await listen(server, options.address)
  return {
    address: { host: options.address.host, port },
    get activeConnections() {
      return sockets.size
    },
    get activeRequests() {
      return dispatcher.activeRequests
    },
    stop: async (clock, graceMs) => {
      dispatcher.isStopping = true
      const closed = new Promise((resolve) => server.close(resolve))
      // Close connections that have sent nothing, such as a browser's preconnects, or Node.js would wait for them.
      for (const socket of sockets) if (socket.bytesRead === 0) socket.destroy()
      const timer = clock.setTimer(graceMs, () => sockets.forEach((socket) => socket.destroy()))
      await closed
      timer.cancel()
    },
  }
}

function createNodeServer({ limits, tls }: HttpServerOptions, listener: RequestListener): Server {
  const timeouts = {
    headersTimeout: limits.headersMsMax,
    requestTimeout: limits.transferMsMax,
    keepAliveTimeout: limits.idleMsMax,
    connectionsCheckingInterval: Math.ceil(limits.headersMsMax / 4),
  }
  let server: Server
  try {
    server =
      tls === undefined
        ? createServer(timeouts, listener)
        : createHttpsServer(tls, { ...timeouts, handshakeTimeout: limits.headersMsMax }, listener)
  } catch (error) {
    const message = `the TLS key and certificate cannot be used: ${(error as Error).message}`
    throw new NetError('NET_TLS', message, { cause: error })
  }
  server.maxConnections = limits.connectionsMax
  server.on('clientError', rejectUnparsed)
  return server
}

const parserFailures: Readonly<Record<string, readonly [status: number, message: string]>> = {
  ERR_HTTP_REQUEST_TIMEOUT: [408, 'Client Timeout'],
  HPE_HEADER_OVERFLOW: [431, 'Exceeded maximum allowed HTTP header size'],
}

/** Responds to a request that is late or is not valid HTTP. Node.js itself would send a status without a body. */
function rejectUnparsed(failure: NodeJS.ErrnoException, socket: Duplex): void {
  if (failure.code === 'ECONNRESET' || socket.destroyed) return
  const [statusCode, message] = parserFailures[failure.code ?? ''] ?? [400, 'Client Error']
  const error = STATUS_CODES[statusCode]!
  const body = JSON.stringify({ error, message, statusCode })
  const headers = `Content-Length: ${body.length}\r\nContent-Type: application/json`
  if (socket.writable) socket.write(`HTTP/1.1 ${statusCode} ${error}\r\n${headers}\r\n\r\n${body}`)
  socket.destroy(failure)
}

function createHttpsServer(
  tls: () => HttpTls,
  options: ServerOptions,
  listener: RequestListener,
): Server {
  let served = tls()
  const server = createTlsServer({ ...options, ...tlsOptionsOf(served) }, listener)
  // Runs before the server's own listener, which begins the handshake.
  return server.prependListener('connection', () => {
    if (tls() === served) return
    served = tls()
    server.setSecureContext(tlsOptionsOf(served))
  })
}

const listenFailures: Readonly<Record<string, NetFailure>> = {
  EADDRINUSE: 'NET_ADDRESS_IN_USE',
  EADDRNOTAVAIL: 'NET_ADDRESS_NOT_AVAILABLE',
  ENOTFOUND: 'NET_ADDRESS_NOT_AVAILABLE',
  EACCES: 'NET_PERMISSION',
}

function listen(server: Server, address: Address): Promise<number> {
  return new Promise((resolve, reject) => {
    // The error handler stays after startup, so that a failure to accept one connection does not crash the process.
    server.on('error', (error: NodeJS.ErrnoException) => {
      const message = `listen on ${addressText(address)}: ${error.message}`
      reject(
        new NetError(listenFailures[error.code ?? ''] ?? 'NET_IO', message, {
          cause: error,
          listenAddress: address,
        }),
      )
    })
    server.listen({ ...address, backlog: 4096 }, () => {
      resolve((server.address() as AddressInfo).port)
    })
  })
}
