import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { FileSpan, HeldFile, Piece, Socket, TurnJob } from '@samsa/base'
import { createNodeDoors, NodeDisk } from '@samsa/base/node'
import { expect, onTestFinished, test } from 'vitest'
import { ChunkBuffers, PieceSender } from '@samsa/network'
import { loadSystemCalls } from '../../src/node/accelerators.ts'

/** A file size larger than a connection's kernel buffers. */
const FILE_BYTES = 24 * 1024 * 1024

class CountedSpan implements FileSpan {
  readonly byteLength: number
  readonly range: FileSpan['range']
  readonly #held: HeldFile
  readonly #position: number
  sentBytes = 0
  readBytes = 0

  constructor(held: HeldFile, position: number, byteLength: number) {
    this.byteLength = byteLength
    this.range = { file: held.file, position, sizeBytes: byteLength }
    this.#held = held
    this.#position = position
  }

  read(into: Uint8Array, at: number, done: (error: null, count: number) => void): void {
    this.readBytes += into.length
    done(null, this.#held.readNow(into, this.#position + at))
  }

  offer(at: number, send: (file: number, position: number, sizeBytes: number) => number): number {
    const left = Math.min(512 * 1024, this.byteLength - at)
    const count = send(this.#held.file, this.#position + at, left)
    this.sentBytes += count
    return count
  }
}

/**
 * Sends response pieces over a local socket to a reader that pauses now and then, and returns what the reader
 * received.
 */
async function sendAndReceive(
  loads: boolean,
  piecesOf: (held: HeldFile) => readonly Piece[],
): Promise<{ received: Buffer; contents: Uint8Array }> {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-send-file-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const contents = randomBytes(FILE_BYTES)
  writeFileSync(join(folder, 'log'), contents)
  const { net, disk, clock } = createNodeDoors(loads ? { net: { loadSystemCalls } } : {})
  const file = await disk.open(join(folder, 'log'), 'read')
  const held = disk.hold(file)
  await disk.close(file)
  const lost: string[] = []
  const listener = await net.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, (socket) => {
    socket.start({ onData: () => {}, onEnd: () => {}, onClose: () => {} })
    const host = {
      onSpanLost: (reason: string) => lost.push(reason),
      yieldTurn: (job: TurnJob) => clock.endOfTurn(() => job.runTurn()),
    }
    const sender = new PieceSender(socket, new ChunkBuffers(), host)
    sender.send(piecesOf(held), () => socket.end())
  })
  const received = await allFrom(net.connect(listener.address))
  held.release()
  await listener.close()
  expect(lost).toEqual([])
  return { received, contents }
}

function allFrom(socket: Socket): Promise<Buffer> {
  return new Promise((resolve) => {
    const parts: Buffer[] = []
    socket.start({
      onData: (bytes) => {
        parts.push(Buffer.from(bytes))
        if (parts.length % 64 !== 0) return
        socket.pause()
        setImmediate(() => socket.resume())
      },
      onEnd: () => socket.end(),
      onClose: () => resolve(Buffer.concat(parts)),
    })
  })
}

for (const loads of [true, false]) {
  const how = loads ? 'where the system can be asked for it' : 'where it cannot'
  test(`a file arrives intact between the surrounding bytes, ${how}`, async () => {
    let spans: CountedSpan[] = []
    const { received, contents } = await sendAndReceive(loads, (held) => {
      spans = [new CountedSpan(held, 1000, 20_000_000), new CountedSpan(held, 5, 70_000)]
      return [Buffer.from('head'), spans[0]!, Buffer.from('between'), spans[1]!, Buffer.from('end')]
    })
    const expected = Buffer.concat([
      Buffer.from('head'),
      contents.subarray(1000, 20_001_000),
      Buffer.from('between'),
      contents.subarray(5, 70_005),
      Buffer.from('end'),
    ])
    expect(received.length).toBe(expected.length)
    expect(received.equals(expected)).toBe(true)
    const sentBytes = spans.reduce((sum, span) => sum + span.sentBytes, 0)
    const readBytes = spans.reduce((sum, span) => sum + span.readBytes, 0)
    expect(sentBytes + readBytes).toBe(20_070_000)
    // On supported platforms, most of the data goes through sendfile.
    if (loads && loadSystemCalls() !== undefined) expect(sentBytes).toBeGreaterThan(readBytes)
    else expect(sentBytes).toBe(0)
  })
}

test('sendfile is available if its optional dependency is installed', () => {
  const isTried = process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch)
  expect(loadSystemCalls() !== undefined).toBe(isTried)
})

/** Measures how many bytes of a file the kernel accepts for sending to a peer that does not read. */
async function takenUnread(sendBufferBytes: number, kernelUnsentBytesMax = -1): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-send-buffer-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'log'), randomBytes(FILE_BYTES))
  const { net, disk } = createNodeDoors({ net: { loadSystemCalls } })
  const file = await disk.open(join(folder, 'log'), 'read')
  const accepted = Promise.withResolvers<Socket>()
  const options = { host: '127.0.0.1', port: 0, backlog: 1, sendBufferBytes, kernelUnsentBytesMax }
  const listener = await net.listen(options, accepted.resolve)
  const peer = net.connect(listener.address)
  peer.start({ onData: () => {}, onEnd: () => {}, onClose: () => {} })
  peer.pause()
  const socket = await accepted.promise
  socket.start({ onData: () => {}, onEnd: () => {}, onClose: () => {} })
  let taken = 0
  for (let count = -1; count !== 0; taken += count) count = socket.sendFile(file, taken, FILE_BYTES)
  for (const end of [socket, peer]) end.destroy()
  await listener.close()
  await disk.close(file)
  return taken
}

test('the send buffer size determines how much of a file a connection buffers', async ({
  skip,
}) => {
  skip(loadSystemCalls() === undefined, 'koffi is not there for this platform')
  const small = await takenUnread(20_000)
  const large = await takenUnread(400_000)
  expect(small).toBeGreaterThan(0)
  expect(large - small).toBeGreaterThan(300_000)
})

test('the kernel holds little for a peer that does not read, even with a large send buffer', async ({
  skip,
}) => {
  skip(loadSystemCalls() === undefined, 'koffi is not there for this platform')
  expect((await takenUnread(400_000)) - (await takenUnread(400_000, 20_000))).toBeGreaterThan(
    200_000,
  )
})

test('a cached read fills exactly its buffer, and fails at the end of the file', async ({
  skip,
}) => {
  skip(loadSystemCalls()?.readCached === undefined, 'preadv2 is not available')
  const folder = mkdtempSync(join(tmpdir(), 'samsa-cached-read-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const content = randomBytes(20_000)
  writeFileSync(join(folder, 'log'), content)
  const disk = new NodeDisk(loadSystemCalls)
  const file = await disk.open(join(folder, 'log'), 'read')
  onTestFinished(() => disk.close(file))
  skip(disk.isCached(file, 0, content.length) === undefined, 'the file system lacks RWF_NOWAIT')
  for (const sizeBytes of [1, 61, 10_000]) {
    const memory = new Uint8Array(sizeBytes + 2)
    expect(disk.readCached(file, memory.subarray(1, -1), 4000)).toBe(true)
    expect([...memory]).toEqual([0, ...content.subarray(4000, 4000 + sizeBytes), 0])
  }
  expect(disk.readCached(file, new Uint8Array(100), content.length - 99)).toBe(false)
})
