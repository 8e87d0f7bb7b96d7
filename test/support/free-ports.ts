/**
 * Ports for servers that must know theirs before they start, or keep it across a restart.
 *
 * Port 0 would not do: while the server is down, a test in another process or an outgoing connection could be given
 * the same port. So each process reserves a block below the ephemeral range by listening on the block's first port.
 */
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:net'

const FIRST_PORT = 20_000
const BLOCK_SIZE = 200
const BLOCKS = 50

/** The unused even ports in the port range that this process has reserved. No port is handed out twice. */
let unused: number[] = []

/** Returns a free port whose successor is free too, for a client listener and a controller listener. */
export async function freePortPair(): Promise<number> {
  for (;;) {
    if (unused.length === 0) unused = await reserveBlock()
    const port = unused.shift()!
    if ((await isFree(port)) && (await isFree(port + 1))) return port
  }
}

export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = []
  while (ports.length < count) ports.push(await freePortPair())
  return ports
}

async function reserveBlock(): Promise<number[]> {
  const start = randomInt(BLOCKS)
  for (let index = 0; index < BLOCKS; index++) {
    const first = FIRST_PORT + BLOCK_SIZE * ((start + index) % BLOCKS)
    const reservation = await tryListen(first)
    if (reservation === undefined) continue
    reservation.unref()
    return Array.from({ length: BLOCK_SIZE / 2 - 1 }, (_, pair) => first + 2 * (pair + 1))
  }
  throw new Error(`all ${BLOCKS} port blocks from ${FIRST_PORT} on are reserved or in use`)
}

async function isFree(port: number): Promise<boolean> {
  const server = await tryListen(port)
  server?.close()
  return server !== undefined
}

function tryListen(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, '127.0.0.1')
  return once(server, 'listening').then(
    () => server,
    (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') return undefined
      throw error
    },
  )
}
