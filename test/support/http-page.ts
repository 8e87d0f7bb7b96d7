import type { Address, Net } from '@samsa/base'

export interface HttpPage {
  readonly status: number
  readonly text: string
}

/**
 * Sends an HTTP GET on a new connection, over a real or simulated network. The status is −1 if no HTTP response
 * arrives.
 */
export function getPage(net: Pick<Net, 'connect'>, at: Address, path: string): Promise<HttpPage> {
  return new Promise((resolve) => {
    const socket = net.connect(at)
    const pieces: Uint8Array[] = []
    socket.start({
      onData: (bytes) => pieces.push(bytes.slice()),
      onEnd: () => socket.end(),
      onClose: () => {
        const response = Buffer.concat(pieces).toString()
        const status = Number(/^HTTP\/1\.1 (\d+)/.exec(response)?.[1] ?? -1)
        resolve({ status, text: response.slice(response.indexOf('\r\n\r\n') + 4) })
      },
    })
    // HTTP/1.0 avoids chunked encoding: the body ends when the connection closes.
    socket.write([Buffer.from(`GET ${path} HTTP/1.0\r\n\r\n`)], () => {})
  })
}
