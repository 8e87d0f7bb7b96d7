/** All that the door takes from Node's TLS beyond its documented interface. */
import type { TLSSocket } from 'node:tls'

import { errnoOf } from './node-errors.ts'

export interface TlsHandle {
  readonly fd: number
  /** Has a server stop after the client's hello, call `oncertcb`, and go on at `certCbDone`. */
  enableCertCb(): void
  oncertcb: () => void
  certCbDone(): void
  /** What is wrong with the peer's certificate. */
  verifyError(): Error | null | undefined
  onerror: (error: Error) => void
  readStart(): void
  readStop(): void
  useUserBuffer(buffer: Uint8Array): void
}

/** Of a socket that is not destroyed. */
export function tlsHandleOf(socket: TLSSocket): TlsHandle {
  return (socket as unknown as { _handle: TlsHandle })._handle
}

/** A server's socket that no `tls.Server` has made reports some errors under another name. */
export function onTlsError(socket: TLSSocket, listener: (error: Error) => void): void {
  socket.on('error', listener).on('_tlsError', listener)
}

/**
 * A certificate whose signature OpenSSL cannot verify leaves an entry in its error queue. If the rest of the
 * handshake has yet to arrive, Node takes that entry for a failure, before `TlsPeerRules` can decide. Ignoring it
 * admits nobody: `verifyError` still reports the certificate, and after a real failure OpenSSL ends no handshake.
 */
export function ignoreStaleVerifyErrors(socket: TLSSocket): void {
  const handle = tlsHandleOf(socket)
  const { onerror } = handle
  handle.onerror = (error) => {
    const isStale =
      !socket.destroyed &&
      !error.message.includes('SSL routines') &&
      errnoOf(handle.verifyError() ?? error) === 'CERT_SIGNATURE_FAILURE'
    if (!isStale) onerror.call(handle, error)
  }
  socket.prependOnceListener('secure', () => (handle.onerror = onerror))
}

/**
 * Does what the option `onread` does, which Node ignores for a socket that wraps another. Where the socket does
 * not look as expected it reads through the stream, which allocates a buffer for each record.
 */
export function readInto(
  socket: TLSSocket,
  buffer: Uint8Array,
  onRead: (bytes: Uint8Array) => void,
): void {
  const symbols = Object.getOwnPropertySymbols(socket)
  const [bufferKey, callbackKey] = ['kBuffer', 'kBufferCb'].map((name) =>
    symbols.find(({ description }) => description === name),
  )
  if (bufferKey === undefined || callbackKey === undefined) {
    socket.on('data', (bytes: Buffer) =>
      onRead(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)),
    )
    return
  }
  Reflect.set(socket, bufferKey, buffer)
  Reflect.set(socket, callbackKey, (count: number) =>
    onRead(count === buffer.length ? buffer : buffer.subarray(0, count)),
  )
  tlsHandleOf(socket).useUserBuffer(buffer)
}
