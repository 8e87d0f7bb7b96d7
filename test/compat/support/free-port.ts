import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:net'

/** Below the ports of outgoing connections, any of which could take one in the seconds that a JVM needs to start. */
const FIRST_PORT = 20_000
const PAIRS = 4000

let lastPair = randomInt(PAIRS)

/** A port that was free a moment ago, with its successor free as well (listener and controller). */
export async function freePortPair(): Promise<number> {
  for (;;) {
    lastPair = (lastPair + 1) % PAIRS
    const port = FIRST_PORT + 2 * lastPair
    if ((await isFree(port)) && (await isFree(port + 1))) return port
  }
}

function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1')
  // An error rejects the wait for the event.
  return once(server, 'listening')
    .then(
      () => true,
      () => false,
    )
    .finally(() => server.close())
}
