import { once } from 'node:events'
import net from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Socket } from '../src/doors/net.ts'
import { NodeNet } from '../src/doors/node-net.ts'

const HOST = '127.0.0.1'

/** Listens with room for one connection. `dial` resolves with undefined if the listener has no room. */
async function listen() {
  let next = Promise.withResolvers<Socket | undefined>()
  const network = new NodeNet({ acceptedMax: 1, onRejected: () => next.resolve(undefined) })
  const listener = await network.listen({ host: HOST, port: 0, backlog: 8 }, (socket) =>
    next.resolve(socket),
  )
  onTestFinished(() => listener.close())
  const dial = async () => {
    next = Promise.withResolvers()
    const client = net.connect(listener.address).resume()
    onTestFinished(() => void client.destroy())
    const [socket] = await Promise.all([next.promise, once(client, 'connect')])
    onTestFinished(() => socket?.destroy())
    return { client, socket }
  }
  return { address: listener.address, dial }
}

function startAndAwaitClose(socket: Socket): Promise<unknown> {
  return new Promise((onClose) => socket.start({ onData: () => {}, onEnd: () => {}, onClose }))
}

test('a connection that is rejected unread has its addresses, and never gets a net.Socket', async () => {
  const { address, dial } = await listen()
  const destroyed = vi.spyOn(net.Socket.prototype, 'destroy')
  onTestFinished(() => destroyed.mockRestore())
  const { client, socket } = await dial()
  expect([socket?.local, socket?.remote]).toEqual([address, { host: HOST, port: client.localPort }])
  socket!.destroy()
  await once(client, 'close')
  expect(destroyed.mock.contexts.filter((other) => other !== client)).toEqual([])
})

test.each(['before', 'after'])(
  'a socket that is destroyed %s its start reports the close, and frees exactly one slot',
  async (when) => {
    const { dial } = await listen()
    const socket = (await dial()).socket!
    if (when === 'before') socket.destroy()
    const closed = startAndAwaitClose(socket)
    socket.destroy()
    const written = new Promise((done) => socket.write([Uint8Array.of(1)], done))
    expect([await closed, await written]).toMatchObject([null, { code: 'NET_CLOSED' }])
    expect((await dial()).socket).toBeDefined()
    expect((await dial()).socket).toBeUndefined()
  },
)
