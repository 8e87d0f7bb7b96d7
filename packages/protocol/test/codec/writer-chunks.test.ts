import { recordsOf, Writer, WriterChunks } from '@samsa/protocol'
import { expect, test } from 'vitest'

/** Encodes a frame of records and tagged fields, whose size and content depend on `seed`. */
function encode(writer: Writer, seed: number): Uint8Array[] {
  writer.beginFrame()
  for (let index = 0; index <= (seed * 37) % 50; index++) {
    writer.compactRecords(recordsOf(Buffer.alloc((seed * 131 + index * 977) % 9000, seed)))
    const mark = writer.beginTag(0)
    writer.bytes(Buffer.alloc(seed % 16 === 0 && index === 1 ? 70_000 : 900, index))
    writer.endTag(mark)
  }
  return writer.finish()
}

test('a message stays unchanged until it is released, while others are encoded and released', () => {
  const chunks = new WriterChunks()
  const writer = new Writer({ chunks })
  const unsent = new Map<number, Uint8Array[]>()
  for (let seed = 0; seed < 60; seed++) {
    const pieces = encode(writer, seed)
    if (seed % 4 === 0) unsent.set(seed, pieces)
    else chunks.release(pieces)
  }
  for (const [seed, pieces] of unsent)
    expect(Buffer.concat(pieces).equals(Buffer.concat(encode(new Writer(), seed)))).toBe(true)
})

test('the memory of released messages is used again', () => {
  const chunks = new WriterChunks()
  const writer = new Writer({ chunks })
  const buffers = new Set<ArrayBufferLike>()
  for (let round = 0; round < 20; round++) {
    for (let index = 0; index < 100; index++) writer.records(recordsOf(Buffer.alloc(1000)))
    const pieces = writer.finish()
    for (const { buffer } of pieces) buffers.add(buffer)
    chunks.release(pieces)
  }
  expect(buffers.size).toBe(3)
})

test('a long tagged field is the same wherever a chunk ends in it', () => {
  const encodings = new Set<string>()
  for (let roomBytes = 0; roomBytes < 180; roomBytes++) {
    const writer = new Writer({ chunks: new WriterChunks() })
    writer.encoded(new Uint8Array(65_536 - roomBytes))
    writer.finish()
    const mark = writer.beginTag(0)
    for (let value = 0; value < 40; value++) writer.int32(value)
    writer.endTag(mark)
    encodings.add(Buffer.concat(writer.finish()).toString('hex'))
  }
  expect(encodings.size).toBe(1)
})
