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

let reservedBlock: Promise<number> | undefined
let pairsTaken = 0

/** Returns a free port whose successor is free too, for a client listener and a controller listener. */
export async function freePortPair(): Promise<number> {
  const block = await (reservedBlock ??= reserveBlock())
  for (;;) {
    const port = block + 2 * (1 + (pairsTaken++ % (BLOCK_SIZE / 2 - 1)))
    if ((await isFree(port)) && (await isFree(port + 1))) return port
  }
}

export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, freePortPair))
}

async function reserveBlock(): Promise<number> {
  for (;;) {
    const port = FIRST_PORT + BLOCK_SIZE * randomInt(BLOCKS)
    const reservation = await tryListen(port)
    if (reservation === undefined) continue
    reservation.unref()
    return port
  }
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
    () => undefined,
  )
}
