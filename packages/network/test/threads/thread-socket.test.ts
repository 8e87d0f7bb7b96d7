import type { FileSpan, Frame, HeldFile } from '@samsa/base'
import {
  acceptAssembling,
  acceptOne,
  pattern,
  requestFrame,
  type SocketProbe,
} from '@samsa/testkit/conformance'
import { describe, expect, test } from 'vitest'
import { ChunkBuffers, PieceSender } from '../../src/connection/piece-sender.ts'
import { computeWriteWindow, READ_WINDOW_BYTES } from '../../src/threads/messages.ts'
import { PAYLOAD_BYTES_MAX } from '../../src/threads/ring.ts'
import { ThreadWorld, withThreads } from '../support/thread-world.ts'

const TCP_WINDOW_BYTES = 16_384
/** Nothing is cut into tiny segments, and the kernel buffers little, so the threads' own buffers show. */
const settings = {
  tinyDeliveryChance: 0,
  windowBytes: { low: TCP_WINDOW_BYTES, high: TCP_WINDOW_BYTES },
}

/** Writes each piece once the previous write has completed. Returns a function that counts the written bytes. */
function keepWriting(probe: SocketProbe, piece: Uint8Array, count: number): () => number {
  let writtenCount = 0
  const next = (): void =>
    probe.socket.write([piece], (error) => {
      if (error === null && ++writtenCount < count) next()
    })
  next()
  return () => writtenCount * piece.length
}

async function holdFile(world: ThreadWorld, bytes: Uint8Array): Promise<HeldFile> {
  world.threaded.volume.placeFile('/data/segment', bytes)
  return world.doors.disk.hold(await world.doors.disk.open('/data/segment', 'read'))
}

describe('flow control', () => {
  test(
    'a thread buffers one window for a peer that does not read, and serves other peers meanwhile',
    withThreads(
      async (world) => {
        const [stuck, other] = [await acceptOne(world), await acceptOne(world)]
        stuck.near.socket.pause()
        const writtenBytes = keepWriting(stuck.far, pattern(10_000), 300)
        await world.sleep(100)
        expect(writtenBytes()).toBeGreaterThan(computeWriteWindow(1) - 10_000)
        expect(writtenBytes()).toBeLessThan(computeWriteWindow(1) + TCP_WINDOW_BYTES + 10_000)
        keepWriting(other.far, pattern(10_000), 100)
        await other.near.has(1_000_000)
        stuck.near.socket.resume()
        await stuck.near.has(3_000_000)
        expect(world.program.output.memory.leasedBytes).toBe(0)
      },
      { settings },
    ),
  )

  test(
    'a thread buffers less for each peer, the more peers do not read',
    withThreads(
      async (world) => {
        for (let count = 0; count < 40; count++) {
          const { near, far } = await acceptOne(world)
          near.socket.pause()
          far.socket.write([new Uint8Array(3_000_000)], () => {})
        }
        await world.sleep(100)
        const { leasedBytes } = world.program.output.memory
        expect(leasedBytes).toBeGreaterThan(2 * computeWriteWindow(1))
        expect(leasedBytes).toBeLessThan(14_000_000)
      },
      { settings },
    ),
  )

  test.for([
    ['bytes', 3, READ_WINDOW_BYTES],
    ['frames', 0, 8 * READ_WINDOW_BYTES],
  ] as const)(
    'a thread reads one window of %s ahead of a paused socket',
    ([, apiKey, aheadBytes]) =>
      withThreads(
        async (world) => {
          const { near, far } = await acceptAssembling(world)
          far.socket.pause()
          const writtenBytes = keepWriting(near, requestFrame(apiKey, 9996), 200)
          await world.sleep(1000)
          expect(writtenBytes()).toBeGreaterThan(aheadBytes / 2)
          expect(writtenBytes()).toBeLessThan(aheadBytes + PAYLOAD_BYTES_MAX + TCP_WINDOW_BYTES)
          far.socket.resume()
          await far.has(2_000_000)
        },
        { settings },
      )(),
  )

  test(
    'a peer that sends one byte at a time cannot make a paused socket keep thousands of messages',
    withThreads(async (world) => {
      const { near, far } = await acceptOne(world)
      far.socket.pause()
      await world.sleep(100)
      const { link } = world.program
      const sendBytes = link.sendBytes.bind(link)
      let messageCount = 0
      link.sendBytes = (...message) => {
        messageCount++
        sendBytes(...message)
      }
      for (let count = 0; count < 2000; count++) {
        near.socket.write([pattern(1)], () => {})
        await world.sleep(2)
      }
      expect(messageCount).toBeLessThan(1000)
      far.socket.resume()
      await far.has(2000)
    }),
  )

  test(
    'no byte is lost in either direction when a stalled thread lets both rings fill up',
    withThreads(
      async (world) => {
        const connections = [await acceptOne(world), await acceptOne(world), await acceptOne(world)]
        const bytes = pattern(400_000)
        world.threaded.threads.running[0]!.stall(50)
        world.threaded.process.frozenUntilUs = world.simulation.nowUs + 200_000
        for (const { near, far } of connections) {
          for (const probe of [near, far]) probe.socket.write([bytes], () => {})
          far.socket.end()
        }
        for (const { near, far } of connections) {
          await Promise.all([near.ended, far.has(bytes.length)])
          expect([near.received.equals(bytes), far.received.equals(bytes)]).toEqual([true, true])
        }
      },
      { settings },
    ),
  )
})

describe('closing', () => {
  test(
    'output that was reported as written is still sent after destroy',
    withThreads(
      async (world) => {
        const { near, far } = await acceptOne(world)
        expect(await far.write(pattern(200_000))).toBeNull()
        far.socket.destroy()
        await near.ended
        expect(near.received.equals(pattern(200_000))).toBe(true)
      },
      { settings },
    ),
  )

  test.for([
    ['destroy', 250],
    ['end', 30_000],
  ] as const)('after %s, a thread waits %i ms for a peer that does not read', ([method, waitMs]) =>
    withThreads(
      async (world) => {
        const { near, far } = await acceptOne(world)
        near.socket.pause()
        await far.write(pattern(200_000))
        await world.sleep(100)
        far.socket[method]()
        const startMs = world.simulation.nowMs
        await far.closed
        expect(world.simulation.nowMs - startMs - waitMs).toBeCloseTo(0, -1)
        expect(world.program.output.memory.leasedBytes).toBe(0)
        expect(world.threads.stats().socketCounts).toEqual([0])
      },
      { settings },
    )(),
  )

  test.for(['destroy', 'reset'])('%s frees waiting and partly received frames', (how) =>
    withThreads(
      async (world) => {
        const { near, far } = await acceptAssembling(world)
        far.takesFrame = (frame) => (frame.release(), true)
        far.socket.pause()
        const frame = requestFrame(0, 5000)
        await near.write(frame, frame, frame.subarray(0, 100))
        await world.sleep(100)
        expect(world.program.arena.usedBytes).toBeGreaterThan(15_000)
        if (how === 'destroy') far.socket.destroy()
        else world.simulation.network.reset('node', 'peer')
        await world.sleep(100)
        far.socket.resume()
        await far.closed
        await world.sleep(1)
        expect(world.program.arena.usedBytes).toBe(0)
      },
      { settings },
    )(),
  )

  test(
    'an error that quotes a very long host name does not end the thread',
    withThreads(async (world) => {
      const socket = world.threads.connect({ host: 'x'.repeat(70_000), port: 9092 })
      const error = await new Promise((onClose) => {
        socket.start({ onData() {}, onEnd() {}, onClose })
      })
      expect(error).toMatchObject({ code: 'NET_UNREACHABLE' })
    }),
  )
})

describe('file ranges', () => {
  /** Reads this slow make the thread use its thread pool, so that a read is in flight between events. */
  const slowReads = { ...settings, diskReadUs: { low: 6000, high: 9000 } }

  test.for([20, 45, 47, 52, 60])(
    'a file is not read once its range is done, when the socket is destroyed after %i ms',
    (afterMs) =>
      withThreads(
        async (world) => {
          const { far } = await acceptOne(world)
          const held = await holdFile(world, pattern(2_000_000))
          await world.sleep(100)
          // The simulated disk fails the run if a thread reads a file that is not held.
          far.socket.writeFile!({ file: held.file, position: 0, sizeBytes: 2_000_000 }, () =>
            held.release(),
          )
          await world.sleep(afterMs)
          far.socket.destroy()
          await world.sleep(100)
          expect(world.threaded.heldPaths).toEqual([])
        },
        { settings: { ...slowReads, windowBytes: { low: 262_144, high: 262_144 } } },
      )(),
  )

  test.for([
    ['inline', 1],
    ['in the thread pool', 5],
  ] as const)(
    'a read that fails %s is repeated through the span, and ends the response',
    ([, skip]) =>
      withThreads(
        async (world) => {
          const { near, far } = await acceptOne(world)
          const bytes = pattern(1_000_000)
          const held = await holdFile(world, bytes)
          const range = { file: held.file, position: 0, sizeBytes: bytes.length }
          const readsAt: number[] = []
          const span: FileSpan = {
            byteLength: bytes.length,
            range,
            offer: () => -1,
            read(into, at, done) {
              readsAt.push(at)
              held.read(into, at, done)
            },
          }
          world.threaded.volume.inject({
            operation: 'read',
            code: 'DISK_IO',
            skip,
            times: Infinity,
          })
          const reason = await new Promise<string>((onSpanLost) => {
            const sender = new PieceSender(far.socket, new ChunkBuffers(), {
              onSpanLost,
              yieldTurn: (job) => job.runTurn(),
            })
            sender.send([span, Buffer.from('after the gap')], () => held.release())
          })
          await near.ended
          expect(reason).toContain('fault injected')
          expect(readsAt).toEqual([near.receivedBytes])
          expect(near.received.equals(bytes.subarray(0, skip * 131_072))).toBe(true)
          expect(world.threaded.heldPaths).toEqual([])
        },
        { settings: slowReads },
      )(),
  )
})

describe('the end of a thread', () => {
  test(
    'completes the writes and file ranges in flight, and keeps the frames that were taken valid',
    withThreads(
      async (world) => {
        const { near, far } = await acceptAssembling(world)
        const held = await holdFile(world, pattern(500_000))
        const request = requestFrame(0, 5000)
        const taken = await new Promise<Frame>((resolve) => {
          far.takesFrame = (frame) => (far.socket.pause(), resolve(frame), true)
          near.socket.write([request, request, request.subarray(0, 100)], () => {})
        })
        near.socket.pause()
        const range = { file: held.file, position: 0, sizeBytes: 500_000 }
        far.socket.writeFile!(range, () => held.release())
        const outcome = far.write(pattern(3_000_000))
        await world.sleep(100)
        expect(world.threaded.heldPaths).toEqual(['/data/segment'])
        world.threaded.threads.running[0]!.kill()
        expect(await far.closed).toMatchObject({ code: 'NET_RESET' })
        expect(await outcome).toMatchObject({ code: 'NET_CLOSED' })
        expect([far.socket.unsentBytes, world.threaded.heldPaths]).toEqual([0, []])
        expect(far.frames).toEqual([taken])
        expect(request.subarray(4).equals(taken.bytes)).toBe(true)
        taken.release()
        near.socket.resume()
        await near.ended
      },
      { settings },
    ),
  )

  test('is the same in every run of a seed', async () => {
    const hashOf = async (seed: number): Promise<string> => {
      const world = new ThreadWorld({ seed })
      await world.run(async () => {
        const { near, far } = await acceptAssembling(world)
        keepWriting(near, requestFrame(0, 3000), 1000)
        await far.has(30_000)
        world.threaded.threads.running[0]!.kill()
        await Promise.all([far.closed, near.closed])
      })
      return world.simulation.trace.hash
    }
    expect(await hashOf(1)).toBe(await hashOf(1))
    expect(await hashOf(1)).not.toBe(await hashOf(2))
  })

  test(
    'follows the death of its process',
    withThreads(async (world) => {
      const { near, far } = await acceptAssembling(world)
      world.threaded.kill()
      await near.ended
      await world.sleep(100)
      expect([world.threaded.threads.running, far.calls]).toEqual([[], []])
    }),
  )
})
