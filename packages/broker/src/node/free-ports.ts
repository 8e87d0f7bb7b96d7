import { createNodeDoors } from '@samsa/base/node'
import type { Socket } from '@samsa/base'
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

/** Finds `count` ports that are currently free. Another process can take them before they are used. */
export async function freePorts(host: string, count: number): Promise<readonly number[]> {
  const { net } = createNodeDoors()
  const listening = Array.from({ length: count }, () =>
    net.listen({ host, port: 0, backlog: 1 }, hangUp),
  )
  const listeners = await Promise.all(listening)
  await Promise.all(listeners.map((listener) => listener.close()))
  return listeners.map(({ address }) => address.port)
}
