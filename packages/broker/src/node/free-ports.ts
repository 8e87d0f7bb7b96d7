import { createNodeDoors } from '@samsa/base/node'
import type { Listener, Socket } from '@samsa/base'
import type { StaticConfig } from '@samsa/config'

/**
 * Briefly binds each listener's port, so that a port conflict is found before any directory is created. Rejects
 * with `NetError`.
 */
export async function ensurePortsFree({ listeners }: StaticConfig): Promise<void> {
  const { net } = createNodeDoors()
  for (const { host, port } of listeners) {
    if (port === 0) continue
    const listener = await net.listen({ host, port, backlog: 1 }, hangUp)
    await listener.close()
  }
}

function hangUp(socket: Socket): void {
  socket.start({ onData: () => undefined, onEnd: () => undefined, onClose: () => undefined })
  socket.destroy()
}

/**
 * Ports below the range from which the system serves port 0 and outgoing connections. A port from that range could be
 * given to any socket, even one of a node of the same cluster, before its node listens on it.
 */
const FIRST_PORT = 10_000
const PORTS_COUNT = 10_000
/** After this many ports that cannot be used, the system chooses. That also reports a host that cannot be used. */
const FAILURES_MAX = 20

/** Finds `count` ports that are currently free. Another process can take them before they are used. */
export async function freePorts(host: string, count: number): Promise<readonly number[]> {
  const { net, random } = createNodeDoors()
  const listen = async (failuresCount: number): Promise<Listener> => {
    if (failuresCount === FAILURES_MAX)
      return await net.listen({ host, port: 0, backlog: 1 }, hangUp)
    const port = FIRST_PORT + random.integer(PORTS_COUNT)
    return await net
      .listen({ host, port, backlog: 1 }, hangUp)
      .catch(() => listen(failuresCount + 1))
  }
  const listeners = await Promise.all(Array.from({ length: count }, () => listen(0)))
  await Promise.all(listeners.map((listener) => listener.close()))
  return listeners.map(({ address }) => address.port)
}
