import type { Socket } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { expect, test } from 'vitest'
import { ThrottledWrites } from '../src/connection/throttled-writes.ts'

function recording(): { writes: ThrottledWrites; written: number[][] } {
  const written: number[][] = []
  const write: Socket['write'] = (pieces) => void written.push([...Buffer.concat(pieces)])
  return { writes: new ThrottledWrites({ write } as Socket, createNodeDoors().clock), written }
}

const frameOf = (...bytes: number[]): Uint8Array[] => bytes.map((byte) => Uint8Array.of(byte))

test('gathered requests share one write', async () => {
  const { writes, written } = recording()
  writes.gather(frameOf(1, 2))
  writes.gather(frameOf(3))
  await Promise.resolve()
  expect(written).toEqual([[1, 2, 3]])
})

test('a request does not overtake gathered ones', async () => {
  const { writes, written } = recording()
  writes.gather(frameOf(1))
  writes.write(frameOf(2))
  writes.gather(frameOf(3))
  await Promise.resolve()
  expect(written).toEqual([[1], [2], [3]])
})

test('closing drops gathered requests', async () => {
  const { writes, written } = recording()
  writes.gather(frameOf(1))
  writes.close()
  await Promise.resolve()
  expect(written).toEqual([])
})
