import fc from 'fast-check'
import { pattern } from '@samsa/testkit/conformance'
import { expect, test } from 'vitest'
import { Link } from '../../src/threads/link.ts'
import { allocateRing, type Message, RingReader, RingWriter } from '../../src/threads/ring.ts'

const RING_BYTES = 512
/** The largest payload that always fits into an empty ring: its message is smaller than half the ring. */
const FITTING_BYTES_MAX = 192

function textOf({ kind, socketId, first, second, third, payload }: Message): string {
  return [kind, socketId, first, second, third, Buffer.from(payload).toString('hex')].join()
}

test('a ring returns its messages unchanged and in order, and is never full when it is empty', () => {
  const step = fc.oneof(fc.constant('read' as const), fc.nat(FITTING_BYTES_MAX))
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      const memory = allocateRing(RING_BYTES)
      const [writer, reader] = [new RingWriter(memory), new RingReader(memory)]
      const written: string[] = []
      const read: string[] = []
      const handler = { onMessage: (message: Message) => void read.push(textOf(message)) }
      for (const [index, sizeBytes] of steps.entries()) {
        if (sizeBytes === 'read') {
          reader.read(handler)
          continue
        }
        const payload = writer.reserve(sizeBytes)
        expect(reader.takeWriterWaits()).toBe(payload === undefined)
        if (payload === undefined) {
          expect(read.length).toBeLessThan(written.length)
          continue
        }
        payload.set(pattern(sizeBytes, index))
        const message = { kind: 1, socketId: -index, first: index, second: 2 ** 40, third: -0.5 }
        writer.commit(1, message.socketId, index, message.second, message.third)
        written.push(textOf({ ...message, payload }))
      }
      reader.read(handler)
      expect(read).toEqual(written)
    }),
  )
})

test('a reader cannot sleep while a message waits, and is woken once for each sleep', () => {
  const memory = allocateRing(RING_BYTES)
  const [writer, reader] = [new RingWriter(memory), new RingReader(memory)]
  writer.reserve(0)
  writer.commit(1, 0, 0, 0, 0)
  expect([reader.trySleep(), writer.takeReaderSleeps()]).toEqual([false, false])
  reader.read({ onMessage() {} })
  expect(reader.trySleep()).toBe(true)
  expect([writer.takeReaderSleeps(), writer.takeReaderSleeps()]).toEqual([true, false])
})

/** Two linked ends. Their wake-ups and end-of-turn callbacks wait in `pending`, for the test to run in any order. */
function createPair(gatherMsMax?: number) {
  const rings = [allocateRing(RING_BYTES), allocateRing(RING_BYTES)]
  const pending: (() => void)[] = []
  const received: string[][] = [[], []]
  const counts = { wakes: 0, nowMs: 0 }
  const links: Link[] = [0, 1].map(
    (end) =>
      new Link({
        clock: {
          endOfTurn: (callback) => void pending.push(callback),
          monotonicMs: () => counts.nowMs,
        },
        ...(end === 0 && gatherMsMax !== undefined && { gatherMsMax }),
        outbound: rings[end]!,
        inbound: rings[1 - end]!,
        wakePeer() {
          counts.wakes++
          pending.push(() => links[1 - end]!.onWake())
        },
        handler: { onMessage: (message) => void received[end]!.push(textOf(message)) },
      }),
  )
  const settle = async (): Promise<void> => {
    for (await Promise.resolve(); pending.length > 0; await Promise.resolve()) pending.shift()!()
  }
  return { links, pending, received, counts, settle }
}

test('in any order of sends, wake-ups and turns, every message arrives once and in order', async () => {
  const send = fc.record({ end: fc.nat(1), sizeBytes: fc.nat(FITTING_BYTES_MAX), count: fc.nat(5) })
  await fc.assert(
    fc.asyncProperty(
      fc.array(fc.oneof(send, fc.nat()), { maxLength: 60, size: 'max' }),
      fc.constantFrom(undefined, 3),
      async (steps, gatherMsMax) => {
        const { counts, links, pending, received, settle } = createPair(gatherMsMax)
        const expected: string[][] = [[], []]
        let socketId = 0
        for (const step of steps) {
          if (typeof step === 'number') pending.splice(step % pending.length, 1)[0]?.()
          else {
            for (let left = step.count; left > 0; left--) {
              const payload = pattern(step.sizeBytes, ++socketId)
              const none = { first: 0, second: 0, third: 0, payload }
              const some = { first: 1, second: 2, third: 3, payload: new Uint8Array(0) }
              expected[1 - step.end]!.push(textOf({ kind: 1, socketId, ...none }))
              expected[1 - step.end]!.push(textOf({ kind: 2, socketId, ...some }))
              links[step.end]!.sendBytes(1, socketId, payload)
              links[step.end]!.send(2, socketId, 1, 2, 3)
              payload.fill(0)
            }
          }
          counts.nowMs++
          await Promise.resolve()
        }
        await settle()
        expect(received).toEqual(expected)
      },
    ),
  )
})

test('a sleeping end is woken once for many messages, and an end that has just read is not woken', async () => {
  const { links, pending, received, counts, settle } = createPair()
  await settle()
  for (let count = 0; count < 5; count++) links[0]!.send(1, count)
  await Promise.resolve()
  pending.shift()!()
  links[0]!.send(1, 5)
  await settle()
  expect(received[1]).toHaveLength(6)
  expect(counts.wakes).toBe(1)
})

test('an end that gathers wakes its peer at the end of the turn, or earlier if the turn is long', async () => {
  const { links, received, counts, settle } = createPair(10)
  await settle()
  const sendAt = async (nowMs: number): Promise<number> => {
    counts.nowMs = nowMs
    links[0]!.send(1, nowMs)
    await Promise.resolve()
    return counts.wakes
  }
  expect([await sendAt(0), await sendAt(9)]).toEqual([0, 0])
  await settle()
  expect([counts.wakes, received[1]!.length]).toEqual([1, 2])
  expect([await sendAt(100), await sendAt(110)]).toEqual([1, 2])
})

test('a closed link neither sends nor reads', async () => {
  const { links, received, settle } = createPair()
  links[1]!.send(1, 0)
  links[0]!.close()
  links[0]!.send(1, 0)
  await settle()
  expect(received).toEqual([[], []])
})
