import { randomBytes } from 'node:crypto'
import { createMemoryPool, type Lease } from '@samsa/base'
import { expect, test } from 'vitest'
import { ResponseFrames } from '../src/connection/response-frames.ts'

function start(takeLease: (sizeBytes: number) => Lease | undefined = () => undefined) {
  const received: { readonly frame: Uint8Array; readonly lease: Lease | undefined }[] = []
  const frames = new ResponseFrames({
    frameBytesMax: 1 << 24,
    onFrame: (frame, lease) => received.push({ frame, lease }),
    takeLease,
  })
  return { frames, received }
}

function withPrefix(frame: Buffer): Buffer {
  const prefix = Buffer.alloc(4)
  prefix.writeInt32BE(frame.length)
  return Buffer.concat([prefix, frame])
}

test.for([
  ['allocated', () => undefined],
  ['leased', (sizeBytes: number) => createMemoryPool().leaseShared(sizeBytes)],
] as const)('%s frames arrive intact from a socket that reads in place', ([, takeLease]) => {
  const { frames, received } = start(takeLease)
  const sent = [20, 3_000_000, 50_000, 1, 200_000].map((sizeBytes) => randomBytes(sizeBytes))
  const stream = Buffer.concat(sent.map(withPrefix))
  const own = new Uint8Array(10_000)
  let inPlaceBytes = 0
  for (let at = 0; at < stream.length;) {
    const into = frames.nextBuffer() ?? own
    const count = stream.copy(into, 0, at, Math.min(stream.length, at + 70_001))
    frames.push(into.subarray(0, count))
    if (into !== own) inPlaceBytes += count
    at += count
  }
  expect(received.map(({ frame }, at) => sent[at]!.equals(frame))).toEqual(sent.map(() => true))
  expect(inPlaceBytes).toBeGreaterThan(3_000_000)
})

test('closing releases the lease of an incomplete frame, but not of a delivered one', () => {
  const pool = createMemoryPool()
  const { frames, received } = start((sizeBytes) => pool.leaseShared(sizeBytes))
  const second = withPrefix(randomBytes(100_000))
  frames.push(Buffer.concat([withPrefix(randomBytes(50_000)), second.subarray(0, 100)]))
  expect(pool.leasedBytes).toBe(150_000)
  frames.close()
  expect(frames.nextBuffer()).toBeUndefined()
  frames.push(second)
  expect(pool.leasedBytes).toBe(50_000)
  expect(received).toHaveLength(1)
  received[0]!.lease!.release()
  expect(pool.leasedBytes).toBe(0)
})
