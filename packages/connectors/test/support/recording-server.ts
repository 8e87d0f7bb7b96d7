import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import type { Wire } from './wire.ts'

/**
 * What a database sent during one run of a task: for each request, its responses in order. The bytes are Latin-1 text.
 * The empty request has the server's greeting.
 */
export type Recording = Record<string, string[]>

export interface RecordingServer {
  readonly port: number
  /** The flushed LSN of each status update of a PostgreSQL stream. */
  readonly confirmed: number[]
  /** The requests that the recording lacks. Each ends its connection. */
  readonly unknown: string[]
  close(): void
}

/** With a database, passes on all bytes and fills the recording. Without one, responds from the recording. */
export async function startRecordingServer(
  wire: Wire,
  recording: Recording,
  database: URL | undefined,
): Promise<RecordingServer> {
  const confirmed: number[] = []
  const unknown: string[] = []
  const clients: Socket[] = []
  const counts = new Map<string, number>()
  const replay = (client: Socket) => (request: string | undefined) => {
    if (request === undefined) return void client.write(wire.loginResponse)
    const responses = recording[request]
    const count = counts.get(request) ?? 0
    counts.set(request, count + 1)
    // How often a periodic query runs depends on the machine, so the last response repeats.
    if (responses) return void client.write(responses[count] ?? responses.at(-1)!, 'latin1')
    unknown.push(request)
    client.destroy()
  }
  const server = createServer(
    { noDelay: true, allowHalfOpen: database !== undefined },
    (client) => {
      const handle = database ? record(client, database, recording) : replay(client)
      clients.push(client)
      let bytes = Buffer.alloc(0)
      handle('')
      client
        .on('error', () => {})
        .on('data', (chunk: Buffer) => {
          bytes = Buffer.concat([bytes, chunk])
          for (let request = wire.split(bytes); request; request = wire.split(bytes)) {
            if (request.kind === 'status') confirmed.push(Number(bytes.readBigInt64BE(14)))
            // A temporary slot has a random name.
            if (request.kind === 'query')
              handle(bytes.toString('latin1', 0, request.size).replace(/samsa_snapshot_\w+/, ''))
            if (request.kind === 'login') handle(undefined)
            bytes = bytes.subarray(request.size)
          }
        })
    },
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    confirmed,
    unknown,
    close() {
      server.close()
      // A binlog dump would go on, and add the next statements to this recording.
      for (const client of clients) client.destroy()
    },
  }
}

function record(
  client: Socket,
  database: URL,
  recording: Recording,
): (request: string | undefined) => void {
  const upstream = connect({ host: database.hostname, port: Number(database.port), noDelay: true })
  let responses: string[] = []
  let at = 0
  upstream
    .on('error', () => client.destroy())
    .on('data', (chunk: Buffer) => (responses[at] += chunk.toString('latin1')))
  client
    .on('close', () => upstream.destroy())
    .pipe(upstream)
    .pipe(client)
  return (request) => {
    responses = request === undefined ? [] : (recording[request] ??= [])
    at = responses.push('') - 1
  }
}
