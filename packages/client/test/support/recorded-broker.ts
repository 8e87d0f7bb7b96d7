/** Replays the responses of a real broker. `node test/peers/record-old-kafka.ts` records them again. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import type { Net } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { apiRows } from '@samsa/protocol'

/** The responses to each request, in order, without size and correlation ID. Bytes are in base64. */
type Recording = Record<string, string[]>

export interface RecordedBroker extends Disposable {
  /** Connects every address to this broker, since the recorded metadata has the port of the real one. */
  readonly net: Net
  /** The requests that the recording lacks. */
  readonly unknown: readonly string[]
}

/** These requests contain Samsa's version or compressed data, which can change without a change of behavior. */
const MATCHED_BY_NAME = new Set(['ApiVersions', 'Produce'])

/** With SAMSA_RECORD_PORT, passes the requests to the broker on that loopback port, and records its responses. */
export async function startRecordedBroker(release: string): Promise<RecordedBroker> {
  const file = new URL(`kafka-${release}.json`, import.meta.url)
  const realPort = Number(process.env['SAMSA_RECORD_PORT'] ?? 0)
  const recording = realPort === 0 ? (JSON.parse(readFileSync(file, 'utf8')) as Recording) : {}
  const unknown: string[] = []
  const replay = (client: Socket): void =>
    onFrames(client, (request) => {
      const responses = recording[keyOf(request)]
      if (responses === undefined) {
        unknown.push(keyOf(request))
        return void client.destroy()
      }
      const body = Buffer.from(responses.length > 1 ? responses.shift()! : responses[0]!, 'base64')
      const size = Buffer.alloc(4)
      size.writeInt32BE(body.length + 4)
      client.write(Buffer.concat([size, request.subarray(4, 8), body]))
    })
  const record = (client: Socket): void => {
    const broker = connect(realPort, '127.0.0.1')
    const keys: string[] = []
    onFrames(client, (request) => keys.push(keyOf(request)))
    onFrames(broker, (it) => (recording[keys.shift()!] ??= []).push(it.toString('base64', 4)))
    client.pipe(broker).pipe(client)
  }
  const server = createServer(realPort === 0 ? replay : record).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  const { net } = createNodeDoors()
  return {
    net: Object.assign(Object.create(net) as Net, { connect: () => net.connect(address) }),
    unknown,
    [Symbol.dispose]() {
      server.close()
      if (realPort === 0) return
      for (const responses of Object.values(recording))
        while (responses.length > 1 && responses.at(-1) === responses.at(-2)) responses.pop()
      writeFileSync(file, `${JSON.stringify(recording, null, 2)}\n`)
    },
  }
}

function keyOf(request: Buffer): string {
  const [, name] = apiRows.find(([key]) => key === request.readInt16BE(0))!
  const body = MATCHED_BY_NAME.has(name) ? '' : ` ${request.toString('base64', 8)}`
  return `${name} v${request.readInt16BE(2)}${body}`
}

function onFrames(socket: Socket, visit: (frame: Buffer) => unknown): void {
  let bytes = Buffer.alloc(0)
  socket.on('error', () => socket.destroy())
  socket.on('data', (chunk: Buffer) => {
    bytes = Buffer.concat([bytes, chunk])
    while (bytes.length >= 4 && bytes.length >= 4 + bytes.readInt32BE(0)) {
      const end = 4 + bytes.readInt32BE(0)
      visit(bytes.subarray(4, end))
      bytes = bytes.subarray(end)
    }
  })
}
