import { connect, type Socket, type TcpNetConnectOpts } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { tlsClientOptions } from '@samsa/base/node'
import type { LoadTarget } from './target.ts'

const READ_BYTES = 1024 * 1024
const CONTENT_LENGTH = /\r\ncontent-length: *(\d+)/i

/**
 * Opens a connection that reads into one reused buffer. `onData` must copy any bytes that it keeps,
 * unless `nextBuffer` chooses where each read goes.
 */
export function rawSocket(
  address: LoadTarget,
  onData: (bytes: Buffer) => void,
  onEnd: (reason: string) => void,
  nextBuffer?: () => Buffer,
): Socket {
  const options: TcpNetConnectOpts = {
    host: address.host,
    port: address.port,
    noDelay: true,
    onread: {
      buffer: nextBuffer ?? Buffer.allocUnsafeSlow(READ_BYTES),
      callback: (count, buffer) => {
        onData((buffer as Buffer).subarray(0, count))
        return true
      },
    },
  }
  const { tls } = address
  const socket =
    tls === undefined ? connect(options) : connectTls({ ...options, ...tlsClientOptions(tls) })
  socket.on('error', (error) => onEnd(error.message))
  socket.on('close', () => onEnd('the broker closed the connection'))
  return socket
}

/** Whether the text has an HTTP response's head, and as much of its body as `Content-Length` announces. */
export function isCompleteHttpResponse(response: string): boolean {
  const headEnd = response.indexOf('\r\n\r\n')
  const bodyBytes = Number(CONTENT_LENGTH.exec(response)?.[1] ?? 0)
  return headEnd >= 0 && response.length >= headEnd + 4 + bodyBytes
}
