/** Stands in front of a broker without SASL, and admits only logins in the two forms of Amazon MSK. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'

const SASL_HANDSHAKE = 17
const API_VERSIONS = 18
const SASL_AUTHENTICATE = 36
const SASL_AUTHENTICATION_FAILED = 58

export interface MskFront {
  readonly port: number
  brokerPort: number
  sessionMs: number
  /** The access key ID of each login. `connection` numbers the connections. The key `denied` is rejected. */
  readonly logins: { readonly connection: number; readonly key: string }[]
}

async function* readFrames(socket: Socket): AsyncGenerator<Buffer, void> {
  let rest = Buffer.alloc(0)
  for await (const piece of socket as AsyncIterable<Buffer>) {
    rest = Buffer.concat([rest, piece])
    while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE()) {
      const end = 4 + rest.readInt32BE()
      yield rest.subarray(0, end)
      rest = rest.subarray(end)
    }
  }
}

function int(sizeBytes: number, value: number): Buffer {
  const bytes = Buffer.alloc(sizeBytes)
  bytes.writeIntBE(value, 0, sizeBytes)
  return bytes
}

const compact = (text: string): Buffer =>
  Buffer.concat([int(1, text.length + 1), Buffer.from(text)])

/** Returns the response to SaslAuthenticate v2. The signature is not checked; a recording of AWS's library covers it. */
function authenticate(frame: Buffer, { sessionMs }: MskFront): { key: string; body: Buffer[] } {
  const token = /auth=Bearer ([\w-]+)/.exec(frame.toString())?.[1]
  const message = token
    ? decodeURIComponent(Buffer.from(token, 'base64url').toString())
    : frame.toString()
  const key =
    /credential(?:=|":")(\w+)\/\d+\/[\w-]+\/kafka-cluster\//i.exec(message)?.[1] ?? 'denied'
  const error =
    key === 'denied'
      ? [int(2, SASL_AUTHENTICATION_FAILED), compact('[1]: Access denied')]
      : [int(3, 0)]
  const reply = compact(token ? '' : '{"version":"2020_10_22","request-id":"1"}')
  return { key, body: [int(1, 0), ...error, reply, int(4, 0), int(4, sessionMs), int(1, 0)] }
}

async function serve(client: Socket, broker: Socket, front: MskFront, connection: number) {
  const responses = readFrames(broker)
  let isLoggedIn = false
  for await (const frame of readFrames(client)) {
    const respond = (body: readonly Buffer[]): void => {
      const bytes = Buffer.concat([frame.subarray(8, 12), ...body])
      client.write(Buffer.concat([int(4, bytes.length), bytes]))
    }
    const apiKey = frame.readInt16BE(4)
    if (apiKey === SASL_HANDSHAKE) respond([int(6, 0)])
    else if (apiKey === SASL_AUTHENTICATE) {
      const { key, body } = authenticate(frame, front)
      front.logins.push({ connection, key })
      isLoggedIn = key !== 'denied'
      respond(body)
    } else if (isLoggedIn || apiKey === API_VERSIONS) {
      broker.write(frame)
      client.write((await responses.next()).value!)
    } else return
  }
}

export async function startMskFront(): Promise<MskFront> {
  const sockets: Socket[] = []
  const server = createServer((client) => {
    const pair = [client, connect(front.brokerPort, '127.0.0.1')] as const
    const close = (): void => pair.forEach((socket) => socket.destroy())
    for (const socket of pair) sockets.push(socket.on('error', close))
    void serve(...pair, front, sockets.length / 2).then(close, close)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  const { port } = server.address() as AddressInfo
  const front: MskFront = { port, brokerPort: 0, sessionMs: 0, logins: [] }
  return front
}
