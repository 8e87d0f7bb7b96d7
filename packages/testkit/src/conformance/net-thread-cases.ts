import type { FileRange, Frame, FrameRule } from '@samsa/base'
import { expect } from 'vitest'

import type { DoorCase, DoorWorld } from './conformance.ts'
import { writeAt } from './disk-calls.ts'
import { acceptOne, framed, pattern, pingPong, requestFrame } from './net-probe.ts'
import type { ProbedConnection, SocketProbe } from './net-probe.ts'

const PRODUCE_KEY = 0
const METADATA_KEY = 3
const produceRule: FrameRule = { kind: 'produceRequest', sizeBytesMax: 100_000, apiVersion: 0 }

/** Conformance tests for the methods that only a network thread's sockets have. Accepted sockets must be those. */
export const netThreadCases: readonly DoorCase[] = [
  {
    promise: 'file ranges and bytes arrive in the order in which they were written',
    async check(world) {
      const { near, far, close } = await acceptOne(world)
      const { bytes, file, release } = await holdFile(world, 700_000)
      const expected: Uint8Array[] = []
      const outcomes: Promise<number>[] = []
      for (const [position, sizeBytes] of [
        [5, 600_000],
        [0, 1],
        [699_000, 1000],
      ] as const) {
        const header = pattern(position + 3, 1).subarray(0, 300_000)
        far.socket.write([header], () => {})
        outcomes.push(writeFile(far, { file, position, sizeBytes }))
        expected.push(header, bytes.subarray(position, position + sizeBytes))
      }
      const whole = Buffer.concat(expected)
      expect(far.socket.unsentBytes).toBe(whole.length)
      far.socket.end()
      expect(await Promise.all(outcomes)).toEqual([-1, -1, -1])
      release()
      await near.ended
      expect(near.received.equals(whole)).toBe(true)
      expect(far.socket.unsentBytes).toBe(0)
      await close()
    },
  },
  {
    promise:
      'a range beyond the end of its file closes the connection, and nothing follows the gap',
    async check(world) {
      const { near, far, close } = await acceptOne(world)
      const { bytes, file, release } = await holdFile(world, 300_000)
      const outcomes = [
        writeFile(far, { file, position: 0, sizeBytes: 400_000 }),
        far.write(Buffer.from('after the gap')),
        writeFile(far, { file, position: 0, sizeBytes: 10 }),
      ] as const
      const [unreadableAt, , later] = await Promise.all(outcomes)
      release()
      await Promise.all([far.closed, Promise.race([near.ended, near.closed])])
      expect(unreadableAt).toBeGreaterThanOrEqual(near.receivedBytes)
      expect(unreadableAt).toBeLessThanOrEqual(bytes.length)
      expect(later).toBe(-1)
      expect(near.received.equals(bytes.subarray(0, near.receivedBytes))).toBe(true)
      await close()
    },
  },
  {
    promise: 'destroy completes every file range before the socket closes',
    async check(world) {
      const { near, far, close } = await acceptOne(world)
      const { file, release } = await holdFile(world, 500_000)
      const range = { file, position: 0, sizeBytes: 500_000 }
      const outcomes: number[] = []
      for (let count = 0; count < 100; count++) {
        far.socket.writeFile!(range, (unreadableAt) => outcomes.push(unreadableAt))
      }
      await near.has(1)
      near.socket.pause()
      far.socket.destroy()
      expect(await far.closed).toBeNull()
      expect(outcomes).toEqual(Array.from({ length: 100 }, () => -1))
      expect(await writeFile(far, range)).toBe(-1)
      expect(far.socket.unsentBytes).toBe(0)
      release()
      await close()
    },
  },
  {
    promise:
      'only frames that match the rule are assembled, and they keep their place in the stream',
    async check(world) {
      const { near, far, close } = await acceptAssembling(world)
      const stream = Buffer.concat(
        Array.from({ length: 30 }, (_, salt) => [
          requestFrame(PRODUCE_KEY, 1024 + salt * 701, salt),
          requestFrame(METADATA_KEY, 2000, salt),
          requestFrame(PRODUCE_KEY, salt === 7 ? produceRule.sizeBytesMax + 1 : 20, salt),
        ]).flat(),
      )
      near.socket.write([stream], () => {})
      await far.has(stream.length)
      expect(far.received.equals(stream)).toBe(true)
      expect(far.frames.length).toBeGreaterThan(0)
      // No frame has been released, so later ones must not have overwritten any.
      for (const { bytes } of far.frames) {
        const salt = (bytes.length - 1024) / 701
        expect(framed(bytes).equals(requestFrame(PRODUCE_KEY, bytes.length, salt))).toBe(true)
        expect(bytes.length).toBeLessThanOrEqual(produceRule.sizeBytesMax)
      }
      await close()
    },
  },
  {
    promise: 'no frame is assembled once the rule is removed',
    async check(world) {
      const { near, far, close } = await acceptAssembling(world)
      far.socket.assembleFrames!(undefined)
      far.socket.write([pattern(1)], () => {})
      await near.has(2)
      const stream = produceFrames(10)
      near.socket.write([stream], () => {})
      await far.has(stream.length)
      expect(far.calls).toEqual(['data'])
      await close()
    },
  },
  {
    promise: 'a refused frame is offered again after resume, and nothing overtakes it',
    async check(world) {
      const { near, far, close } = await acceptAssembling(world)
      const other = await acceptOne(world)
      let refused = Promise.withResolvers<Frame>()
      far.takesFrame = (frame) => {
        far.socket.pause()
        refused.resolve(frame)
        return false
      }
      const stream = produceFrames(20)
      near.socket.write([stream], () => {})
      near.socket.end()
      const frame = await refused.promise
      const calls = [...far.calls]
      await pingPong(other, 10)
      // By now, later input waits behind the frame.
      refused = Promise.withResolvers<Frame>()
      far.socket.resume()
      expect(await refused.promise).toBe(frame)
      expect(far.calls).toEqual(calls)
      far.takesFrame = () => true
      far.inside(() => far.socket.resume())
      await far.ended
      expect(far.frames[0]).toBe(frame)
      expect(far.received.equals(stream)).toBe(true)
      expect(far.wasCalledInside).toBe(false)
      await Promise.all([close(), other.close()])
    },
  },
  {
    promise: 'a partly received frame is reported, and delivered only when it is complete',
    async check(world) {
      const { near, far, close } = await acceptAssembling(world)
      const bytes = requestFrame(PRODUCE_KEY, 5000)
      // A frame whose first bytes arrive in separate reads is not assembled, so this may take several frames.
      for (let sentBytes = 0; far.frames.length === 0; sentBytes += bytes.length) {
        near.socket.write([bytes.subarray(0, -1)], () => {})
        await Promise.race([far.partlyReceived, far.has(sentBytes + 1)])
        expect(far.frames).toEqual([])
        near.socket.write([bytes.subarray(-1)], () => {})
        await far.has(sentBytes + bytes.length)
      }
      expect(far.calls.slice(-2)).toEqual(['partialFrame', 'frame'])
      await close()
    },
  },
  {
    promise: 'a frame stays valid after its socket has closed, while other frames come and go',
    async check(world) {
      const [first, second] = [await acceptAssembling(world), await acceptAssembling(world)]
      const stream = produceFrames(20)
      first.near.socket.write([stream], () => {})
      await first.far.has(stream.length)
      const frame = first.far.frames[0]!
      const copy = framed(frame.bytes)
      frame.retain()
      for (const taken of first.far.frames) taken.release()
      await first.close()
      const later = produceFrames(20, 99)
      second.near.socket.write([later], () => {})
      await second.far.has(later.length)
      expect(framed(frame.bytes).equals(copy)).toBe(true)
      frame.release()
      expect(() => frame.release()).toThrow('only once')
      await second.close()
    },
  },
]

/** Opens a connection whose accepted socket assembles Produce requests. The client has received one byte. */
export async function acceptAssembling(world: DoorWorld): Promise<ProbedConnection> {
  const connection = await acceptOne(world)
  connection.far.socket.assembleFrames!(produceRule)
  // The thread applies the rule before it sends this byte.
  connection.far.socket.write([pattern(1)], () => {})
  await connection.near.has(1)
  return connection
}

function produceFrames(count: number, salt = 0): Buffer {
  return Buffer.concat(
    Array.from({ length: count }, (_, index) => requestFrame(PRODUCE_KEY, 3000, salt + index)),
  )
}

function writeFile({ socket }: SocketProbe, range: FileRange): Promise<number> {
  return new Promise((resolve) => {
    socket.writeFile!(range, resolve)
  })
}

/** Writes a file and closes it, so that only the hold keeps its descriptor open. */
async function holdFile({ doors: { disk }, root }: DoorWorld, sizeBytes: number) {
  const bytes = pattern(sizeBytes)
  const file = await disk.open(`${root}/segment`, 'create')
  await writeAt(disk, file, [bytes], 0)
  const held = disk.hold(file)
  await disk.close(file)
  return { bytes, file, release: () => held.release() }
}
