import { LARGE_TLS_WRITE_BYTES } from '@samsa/base'
import type { FileSpan, Piece, TransferDone, TurnJob } from '@samsa/base'
import { expect, test } from 'vitest'
import { ChunkBuffers, PieceSender } from '../../src/connection/piece-sender.ts'
import { FakeSocket } from '@samsa/testkit/by-hand'

const CHUNK = new ChunkBuffers().take().length

/**
 * A fake file span whose byte at position `n` is `n % 251`. Reads beyond `presentBytes` return fewer bytes than
 * requested.
 */
function spanOf(byteLength: number, presentBytes: number = byteLength): FileSpan {
  return {
    byteLength,
    read: (into: Uint8Array, at: number, done: TransferDone) => {
      const count = Math.max(0, Math.min(into.length, presentBytes - at))
      for (let index = 0; index < count; index++) into[index] = (at + index) % 251
      done(null, count)
    },
    range: { file: 7, position: 0, sizeBytes: byteLength },
    offer: (at, send) => send(7, at, byteLength - at),
  }
}

function bytesOf(pieces: readonly Piece[]): Buffer {
  return Buffer.concat(
    pieces.map((piece) =>
      piece instanceof Uint8Array
        ? piece
        : Uint8Array.from({ length: piece.byteLength }, (_, index) => index % 251),
    ),
  )
}

function senderOn(socket: FakeSocket): { sender: PieceSender; lost: string[] } {
  const lost: string[] = []
  const host = {
    onSpanLost: (reason: string) => lost.push(reason),
    yieldTurn: (job: TurnJob) => job.runTurn(),
  }
  return { sender: new PieceSender(socket, new ChunkBuffers(), host), lost }
}

test('bytes and spans are sent in order, regardless of size', () => {
  const socket = new FakeSocket()
  const { sender } = senderOn(socket)
  const pieces = [
    Buffer.from('first'),
    spanOf(CHUNK * 2 + 17),
    Buffer.from('between'),
    spanOf(1),
    spanOf(CHUNK),
    Buffer.from('last'),
  ]
  let doneCount = 0
  sender.send(pieces, () => doneCount++)
  expect(Buffer.concat(socket.writes).equals(bytesOf(pieces))).toBe(true)
  expect([doneCount, sender.isBusy, sender.unsentBytes]).toEqual([1, false, 0])
})

test('a peer that does not read costs one chunk, however large the response', () => {
  const socket = new FakeSocket({ drainsItself: false })
  const { sender } = senderOn(socket)
  const sizeBytes = CHUNK * 1000
  let isDone = false
  sender.send([Buffer.from('head'), spanOf(sizeBytes)], () => (isDone = true))
  expect(socket.unsentBytes).toBe(CHUNK + 4)
  expect(sender.unsentBytes).toBe(sizeBytes - CHUNK)
  while (!isDone) socket.drain()
  expect(Buffer.concat(socket.writes).length).toBe(sizeBytes + 4)
})

test('a slow read delays only its own response, which then continues', () => {
  const socket = new FakeSocket()
  const { sender } = senderOn(socket)
  const held: (() => void)[] = []
  const span = spanOf(CHUNK + 1)
  const slow: FileSpan = {
    byteLength: span.byteLength,
    read: (into, at, done) => held.push(() => span.read(into, at, done)),
    range: span.range,
    offer: () => 0,
  }
  let isDone = false
  sender.send([slow], () => (isDone = true))
  expect([held.length, isDone, sender.isBusy]).toEqual([1, false, true])
  while (held.length > 0) held.shift()!()
  expect(isDone).toBe(true)
  expect(Buffer.concat(socket.writes).equals(bytesOf([span]))).toBe(true)
})

test('a file with missing bytes closes the connection instead of sending wrong data', () => {
  const socket = new FakeSocket()
  const { sender, lost } = senderOn(socket)
  let doneCount = 0
  sender.send([spanOf(CHUNK * 2, CHUNK + 5)], () => doneCount++)
  expect(doneCount).toBe(1)
  expect(lost).toEqual([`${CHUNK} of ${CHUNK * 2} bytes are missing from the file`])
})

test('with sendfile, connections alternate', () => {
  const turns: TurnJob[] = []
  const order: string[] = []
  const begin = (name: string): FakeSocket => {
    const socket = new FakeSocket()
    socket.takesOfFile = (_position, sizeBytes) => {
      order.push(name)
      return Math.min(sizeBytes, 100)
    }
    const host = { onSpanLost: () => {}, yieldTurn: (job: TurnJob) => turns.push(job) }
    new PieceSender(socket, new ChunkBuffers(), host).send([spanOf(250)], () => order.push('done'))
    return socket
  }
  const sockets = [begin('a'), begin('b')]
  while (turns.length > 0) turns.shift()!.runTurn()
  expect(order.join(' ')).toBe('a b a b a done b done')
  expect(sockets.flatMap(({ writes }) => writes)).toEqual([])
})

class FakeTlsSocket extends FakeSocket {
  allowsLargeWrites = true
  reservationCount = 0

  reserveLargeWrites(): boolean {
    this.reservationCount++
    return this.allowsLargeWrites
  }
}

test('over TLS, a header and the records after it fill one large write', () => {
  const socket = new FakeTlsSocket({ drainsItself: false })
  const offer = () => expect.unreachable('TLS cannot use sendfile')
  const span = { ...spanOf(2 * LARGE_TLS_WRITE_BYTES + 17), offer }
  const pieces = [Buffer.from('head'), span, Buffer.alloc(CHUNK * 5, 1), span, Buffer.from('last')]
  let isDone = false
  senderOn(socket).sender.send(pieces, () => (isDone = true))
  expect(socket.unsentBytes).toBe(LARGE_TLS_WRITE_BYTES)
  while (!isDone) socket.drain()
  expect(Buffer.concat(socket.writes).equals(bytesOf(pieces))).toBe(true)
})

test.for([
  ['the socket allows no large writes', { sizeBytes: CHUNK * 8, reservationCount: 1 }],
  ['the response is small', { sizeBytes: CHUNK * 3, reservationCount: 0 }],
  ['memory is short', { sizeBytes: CHUNK * 8, reservationCount: 0, isSliced: true }],
] as const)('a TLS peer that does not read costs an ordinary chunk if %s', ([, plan]) => {
  const socket = new FakeTlsSocket({ drainsItself: false })
  socket.allowsLargeWrites = plan.reservationCount === 0
  senderOn(socket).sender.send([spanOf(plan.sizeBytes)], () => {}, 'isSliced' in plan)
  expect([socket.unsentBytes, socket.reservationCount]).toEqual([CHUNK, plan.reservationCount])
})

test('large TLS writes do not raise the memory that a crowd of slow peers holds in large chunks', () => {
  const buffers = new ChunkBuffers()
  const takeAndGiveBack = (isForLargeTlsWrites: boolean): number[] => {
    const chunks = Array.from({ length: 100 }, () => buffers.take(isForLargeTlsWrites))
    for (const chunk of chunks) buffers.giveBack(chunk)
    return chunks.map(({ length }) => length).filter((length) => length >= CHUNK)
  }
  const sum = (sizes: number[]): number => sizes.reduce((total, size) => total + size)
  const sizes = takeAndGiveBack(true)
  expect(new Set(sizes)).toEqual(new Set([LARGE_TLS_WRITE_BYTES, CHUNK]))
  expect(sum(sizes)).toBe(sum(takeAndGiveBack(false)))
})
