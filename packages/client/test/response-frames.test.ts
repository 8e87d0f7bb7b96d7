import { expect, test } from 'vitest'
import { ResponseFrames } from '../src/connection/response-frames.ts'

function reading(): {
  frames: ResponseFrames
  receive(this: void, sizeBytes: number, fill: number): Buffer
} {
  const received: Buffer[] = []
  const frames = new ResponseFrames(1 << 24, (frame) => received.push(frame))
  const receive = (sizeBytes: number, fill: number): Buffer => {
    const bytes = Buffer.alloc(4 + sizeBytes, fill)
    bytes.writeInt32BE(sizeBytes)
    frames.push(bytes)
    const frame = received.pop()!
    expect(frame.equals(bytes.subarray(4))).toBe(true)
    return frame
  }
  return { frames, receive }
}

test("a frame's buffer is reused only after it was recycled, and only once", () => {
  const { frames, receive } = reading()
  const first = receive(50_000, 1)
  expect(receive(50_000, 2).buffer).not.toBe(first.buffer)
  frames.recycle(first.subarray(100, 200))
  expect(receive(20, 3).buffer).not.toBe(first.buffer)
  expect(receive(30_000, 4).buffer).toBe(first.buffer)
  expect(receive(30_000, 5).buffer).not.toBe(first.buffer)
})

test('a frame that is larger than the recycled buffer arrives intact', () => {
  const { frames, receive } = reading()
  frames.recycle(receive(50_000, 1))
  expect(receive(3_000_000, 2)).toHaveLength(3_000_000)
})

test('a large recycled buffer is dropped if only small frames follow', () => {
  const { frames, receive } = reading()
  const burst = receive(500_000, 1)
  frames.recycle(burst)
  for (let count = 0; count < 100; count++) receive(20, 2)
  expect(receive(500_000, 3).buffer).not.toBe(burst.buffer)
})
