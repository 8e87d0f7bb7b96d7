import type { NetError, Socket } from '@samsa/base'
import { describe, expect, test } from 'vitest'

import { pattern, SocketProbe } from '../src/conformance/net-probe.ts'
import { type SimHost, Simulation } from '../src/index.ts'

interface Scene {
  readonly simulation: Simulation
  readonly client: SimHost
  readonly server: SimHost
  readonly near: SocketProbe
  readonly far: SocketProbe
}

/** Creates a simulation with an established connection from `client` to `server`. */
async function connected(
  seed: number,
  settings: ConstructorParameters<typeof Simulation>[0]['settings'] = {},
): Promise<Scene> {
  const simulation = new Simulation({ seed, settings })
  const client = simulation.host('client')
  const server = simulation.host('server')
  return simulation.complete(async () => {
    const accepted = Promise.withResolvers<SocketProbe>()
    await server.doors.net.listen({ host: '', port: 9092, backlog: 5 }, (socket) => {
      accepted.resolve(new SocketProbe(socket))
    })
    const near = new SocketProbe(client.doors.net.connect({ host: 'server', port: 9092 }))
    await near.connected
    return { simulation, client, server, near, far: await accepted.promise }
  })
}

/** Runs the simulation for `withinMs` of virtual time and returns how the socket closed, or 'open'. */
async function closeOf(
  { simulation }: Scene,
  probe: SocketProbe,
  withinMs: number,
): Promise<NetError | null | 'open'> {
  let outcome: NetError | null | 'open' = 'open'
  void probe.closed.then((error) => {
    outcome = error
  })
  await simulation.run({ untilMs: simulation.nowMs + withinMs })
  return outcome
}

describe('bytes in flight', () => {
  test('are split at any point, down to one byte, differently for every seed', async () => {
    const sizes = new Set<number>()
    const shapes = new Set<string>()
    for (let seed = 0; seed < 40; seed++) {
      const { simulation, near, far } = await connected(seed)
      const cuts: number[] = []
      let before = 0
      near.socket.write([pattern(50_000)], () => {})
      await simulation.run({
        until: () => {
          if (far.receivedBytes > before) cuts.push(far.receivedBytes - before)
          before = far.receivedBytes
          return before === 50_000
        },
      })
      expect(far.received.equals(pattern(50_000))).toBe(true)
      for (const cut of cuts) sizes.add(cut)
      shapes.add(cuts.join())
    }
    expect(Math.min(...sizes)).toBe(1)
    expect(sizes.size).toBeGreaterThan(20)
    expect(shapes.size).toBeGreaterThan(15)
  })

  test('are copied only when they enter the window, so earlier changes are visible', async () => {
    const { simulation, near, far } = await connected(1, { windowBytes: { low: 1000, high: 1000 } })
    far.socket.pause()
    const bytes = Buffer.alloc(3000, 'r')
    let isDone = false
    near.socket.write([bytes], () => (isDone = true))
    await simulation.run({ untilMs: simulation.nowMs + 100 })
    expect(isDone).toBe(false)
    bytes.fill('w')
    far.socket.resume()
    await simulation.run({ until: () => far.receivedBytes === 3000 })
    expect(isDone).toBe(true)
    expect(far.received.toString()).toBe('r'.repeat(1000) + 'w'.repeat(2000))
  })

  test('are overwritten after the call that delivered them', async () => {
    const simulation = new Simulation({ seed: 2 })
    const host = simulation.host('a')
    const kept: Uint8Array[] = []
    await simulation.complete(async () => {
      await host.doors.net.listen({ host: '', port: 1, backlog: 5 }, (socket) => {
        socket.start({ onData: (bytes) => kept.push(bytes), onEnd() {}, onClose() {} })
      })
      const probe = new SocketProbe(host.doors.net.connect({ host: 'localhost', port: 1 }))
      await probe.write(Buffer.from('borrowed'))
    })
    await simulation.run()
    expect(Buffer.concat(kept)).toEqual(Buffer.alloc(8, 0xdb))
  })

  test('arrive although their sender has died meanwhile', async () => {
    const scene = await connected(3)
    const { simulation, client, near, far } = scene
    let isDone = false
    near.socket.write([pattern(500)], () => (isDone = true))
    await simulation.run({ until: () => isDone })
    expect(far.receivedBytes).toBe(0)
    client.kill('dropUnsynced')
    await simulation.run({ untilMs: simulation.nowMs + 100 })
    expect(far.received.equals(pattern(500))).toBe(true)
    expect(far.calls).toEqual(['data'])
  })
})

describe('the death of a node', () => {
  test("by a process kill closes its peers' connections", async () => {
    const scene = await connected(4)
    scene.server.kill()
    await scene.simulation.run({ untilMs: scene.simulation.nowMs + 100 })
    expect(scene.near.calls).toEqual(['connect', 'end'])
    scene.near.socket.write([pattern(10)], () => {})
    expect(await closeOf(scene, scene.near, 100)).toMatchObject({ code: 'NET_RESET' })
  })

  test('by a process kill with unread data resets the connection and loses queued writes', async () => {
    const scene = await connected(4, { windowBytes: { low: 2000, high: 2000 } })
    const { simulation, server, near, far } = scene
    far.socket.pause()
    near.socket.pause()
    far.socket.write([pattern(500)], () => {})
    const outcome = near.write(pattern(50_000))
    await simulation.run({ untilMs: simulation.nowMs + 50 })
    server.kill()
    expect(await closeOf(scene, near, 100)).toMatchObject({ code: 'NET_RESET' })
    expect(await outcome).toMatchObject({ code: 'NET_RESET' })
    expect(near.receivedBytes).toBe(0)
    expect(near.socket.unsentBytes).toBe(0)
  })

  test('by a power failure goes unnoticed until a write times out', async () => {
    const scene = await connected(5, { retransmitTimeoutMs: 20_000 })
    scene.server.kill('dropUnsynced')
    expect(await closeOf(scene, scene.near, 600_000)).toBe('open')
    scene.near.socket.write([pattern(10)], () => {})
    expect(await closeOf(scene, scene.near, 10_000)).toBe('open')
    expect(await closeOf(scene, scene.near, 20_000)).toMatchObject({ code: 'NET_TIMED_OUT' })
  })

  test('is noticed through a reset when the restarted host receives data of the old connection', async () => {
    const scene = await connected(6)
    scene.server.kill('dropUnsynced')
    scene.near.socket.write([pattern(10)], () => {})
    expect(await closeOf(scene, scene.near, 5000)).toBe('open')
    scene.server.restart()
    expect(await closeOf(scene, scene.near, 100)).toMatchObject({ code: 'NET_RESET' })
  })

  test('frees its ports for its next incarnation', async () => {
    const scene = await connected(7)
    scene.server.kill()
    const doors = scene.server.restart()
    await scene.simulation.complete(async () => {
      const accepted = Promise.withResolvers<Socket>()
      const listener = await doors.net.listen(
        { host: '', port: 9092, backlog: 5 },
        accepted.resolve,
      )
      const probe = new SocketProbe(scene.client.doors.net.connect({ host: 'server', port: 9092 }))
      await probe.connected
      expect((await accepted.promise).remote.host).toBe(scene.client.address)
      await listener.close()
    })
  })
})

describe('a connect', () => {
  const connectTo = (simulation: Simulation, host: string): SocketProbe =>
    new SocketProbe(simulation.host('client').doors.net.connect({ host, port: 9092 }))

  test('to a stopped node is refused, to a powered-off host times out, and to an unknown host is unreachable', async () => {
    const simulation = new Simulation({ seed: 1, settings: { connectTimeoutMs: 10_000 } })
    simulation.host('stopped').kill()
    simulation.host('down').kill('keepAll')
    simulation.host('running')
    const probes = ['stopped', 'down', 'running', 'nobody'].map((host) =>
      connectTo(simulation, host),
    )
    const outcomes = await simulation.complete(() =>
      Promise.all(probes.map(({ closed }) => closed)),
    )
    expect(outcomes.map((error) => error?.code)).toEqual([
      'NET_REFUSED',
      'NET_TIMED_OUT',
      'NET_REFUSED',
      'NET_UNREACHABLE',
    ])
  })

  test('to an isolated host succeeds once the network heals', async () => {
    const simulation = new Simulation({ seed: 1 })
    const server = simulation.host('server')
    simulation.host('client')
    await simulation.complete(() =>
      server.doors.net.listen(
        { host: '', port: 9092, backlog: 5 },
        (socket) => void new SocketProbe(socket),
      ),
    )
    simulation.network.isolate('server')
    const probe = connectTo(simulation, 'server')
    await simulation.run({ untilMs: 8000 })
    expect(probe.calls).toEqual([])
    simulation.network.heal()
    await simulation.run({ untilMs: 10_000 })
    expect(probe.calls).toEqual(['connect'])
  })

  test('needs both directions: blocking only the return path makes it time out', async () => {
    const simulation = new Simulation({ seed: 1, settings: { connectTimeoutMs: 5000 } })
    const server = simulation.host('server')
    let accepts = 0
    await simulation.complete(() =>
      server.doors.net.listen({ host: '', port: 9092, backlog: 5 }, () => accepts++),
    )
    simulation.network.cut('server', 'client')
    const probe = connectTo(simulation, 'server')
    const error = await simulation.complete(() => probe.closed)
    expect(error).toMatchObject({ code: 'NET_TIMED_OUT' })
    expect(accepts).toBe(0)
  })
})

describe('a blocked path', () => {
  test('holds what is sent, and delivers it in order when it heals', async () => {
    const scene = await connected(8)
    const { simulation, near, far } = scene
    simulation.network.cut('client', 'server')
    for (let part = 0; part < 5; part++) near.socket.write([pattern(100, part)], () => {})
    far.socket.write([Buffer.from('other way')], () => {})
    await simulation.run({ untilMs: simulation.nowMs + 5000 })
    expect(far.receivedBytes).toBe(0)
    expect(near.received.toString()).toBe('other way')
    simulation.network.heal()
    await simulation.run({ untilMs: simulation.nowMs + 2000 })
    const expected = Buffer.concat([0, 1, 2, 3, 4].map((part) => pattern(100, part)))
    expect(far.received.equals(expected)).toBe(true)
    expect(far.calls).toEqual(['data'])
  })

  test('that drops only acknowledgements times out the sender, although all bytes arrived', async () => {
    const scene = await connected(9, { retransmitTimeoutMs: 10_000 })
    const { simulation, near, far } = scene
    simulation.network.cut('server', 'client')
    near.socket.write([pattern(300)], () => {})
    expect(await closeOf(scene, near, 30_000)).toMatchObject({ code: 'NET_TIMED_OUT' })
    expect(far.received.equals(pattern(300))).toBe(true)
    expect(far.calls).toEqual(['data'])
  })

  test.each(['before', 'after'])(
    'that drops the reset of a peer that closed %s the window filled resets the sender when it heals',
    async (when) => {
      const scene = await connected(9, { windowBytes: { low: 1000, high: 1000 } })
      const { simulation, near, far } = scene
      simulation.network.cut('server', 'client')
      far.socket.pause()
      if (when === 'before') far.socket.destroy()
      const outcome = near.write(pattern(3000))
      await simulation.run({ untilMs: simulation.nowMs + 100 })
      far.socket.destroy()
      expect(await closeOf(scene, near, 5000)).toBe('open')
      simulation.network.heal()
      expect(await closeOf(scene, near, 100)).toMatchObject({ code: 'NET_RESET' })
      expect(await outcome).toMatchObject({ code: 'NET_RESET' })
    },
  )

  test('with two causes works again when both are healed', async () => {
    const scene = await connected(8)
    const { simulation, near, far } = scene
    const [one, other] = [simulation.network.newCuts(), simulation.network.newCuts()]
    one.isolate('server')
    other.cut('client', 'server')
    near.socket.write([pattern(100)], () => {})
    one.heal()
    await simulation.run({ untilMs: simulation.nowMs + 5000 })
    expect(far.receivedBytes).toBe(0)
    other.heal()
    await simulation.run({ untilMs: simulation.nowMs + 2000 })
    expect(far.received.equals(pattern(100))).toBe(true)
  })

  test('that affects only existing connections lets new ones through', async () => {
    const scene = await connected(9, { retransmitTimeoutMs: 10_000 })
    const { simulation, near, far, server } = scene
    simulation.network.silence('client', 'server')
    near.socket.write([pattern(300)], () => {})
    const probe = await simulation.complete(async () => {
      await server.doors.net.listen({ host: '', port: 1, backlog: 5 }, (socket) => {
        void new SocketProbe(socket)
      })
      return new SocketProbe(scene.client.doors.net.connect({ host: 'server', port: 1 }))
    })
    expect(await closeOf(scene, near, 30_000)).toMatchObject({ code: 'NET_TIMED_OUT' })
    expect(far.receivedBytes).toBe(0)
    expect(probe.calls).toEqual(['connect'])
  })

  test('affects neither other hosts nor loopback connections', async () => {
    const scene = await connected(10)
    const { simulation, server } = scene
    simulation.network.isolate('server')
    const other = simulation.host('other')
    await simulation.complete(async () => {
      const accepted: SocketProbe[] = []
      await server.doors.net.listen({ host: '', port: 1, backlog: 5 }, (socket) => {
        accepted.push(new SocketProbe(socket))
      })
      for (const host of [server, other]) {
        const probe = new SocketProbe(host.doors.net.connect({ host: 'server', port: 1 }))
        await probe.connected
        await probe.write(Buffer.from('x'))
      }
      expect(accepted).toHaveLength(2)
    })
  })

  test('by a reset closes the connection at both ends', async () => {
    const scene = await connected(11)
    scene.simulation.network.reset('client', 'server')
    expect(await closeOf(scene, scene.near, 10)).toMatchObject({ code: 'NET_RESET' })
    expect(await closeOf(scene, scene.far, 10)).toMatchObject({ code: 'NET_RESET' })
  })
})

test('a host that refuses new connections keeps its existing and outgoing ones', async () => {
  const { simulation, client, near, far, server } = await connected(13)
  const dial = async (from: SimHost, host: string): Promise<string[]> => {
    const probe = new SocketProbe(from.doors.net.connect({ host, port: 9092 }))
    await Promise.race([probe.connected, probe.closed])
    return [...probe.calls]
  }
  const letIn = simulation.network.refuse('server')
  await simulation.complete(async () => {
    expect(await dial(client, 'server')).toEqual(['close'])
    expect(await dial(server, 'server')).toEqual(['connect'])
    await near.write(pattern(100))
    letIn()
    expect(await dial(client, 'server')).toEqual(['connect'])
  })
  expect(far.received.equals(pattern(100))).toBe(true)
})

test('a closed connection leaves nothing behind in the network', async () => {
  const { simulation, near, far } = await connected(12)
  near.socket.end()
  far.socket.end()
  await simulation.run()
  expect(await simulation.run()).toMatchObject({ reason: 'idle', events: 0 })
  expect(simulation.network.openSockets).toBe(0)
})

test('a hundred thousand timer and promise events take less than two seconds of CPU time', async () => {
  const simulation = new Simulation({ seed: 1 })
  const { clock } = simulation.host('a').doors
  const tick = async (): Promise<void> => {
    await Promise.resolve()
    clock.setTimer(1, () => void tick())
  }
  for (let index = 0; index < 10; index++) void tick()
  const before = process.cpuUsage()
  await simulation.run({ eventsMax: 100_000 })
  const { user, system } = process.cpuUsage(before)
  expect((user + system) / 1e6).toBeLessThan(2)
})
