import { readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { batchOf } from './support/batches.ts'
import { append } from './support/log-calls.ts'
import { Workshop } from './support/workshop.ts'

const isContiguous = true
const FIRST = '00000000000000000000.log'

/** Writes ten synced batches of equal size and returns that size. */
async function written(workshop: Workshop): Promise<number> {
  const log = await workshop.open({ isContiguous })
  for (let index = 0; index < 10; index += 1) {
    const batch = batchOf({ valueBytes: 40, seed: index + 1, baseOffset: index })
    await append(log, batch, { origin: 'raft' })
  }
  await log.abandon()
  const files = readdirSync(workshop.path('.')).filter((name) => name.endsWith('.log'))
  return files.map((name) => readFileSync(workshop.path(name)).length).reduce((a, b) => a + b) / 10
}

function change(workshop: Workshop, at: number, how: (bytes: Buffer) => void): void {
  const bytes = readFileSync(workshop.path(FIRST))
  how(bytes.subarray(at))
  writeFileSync(workshop.path(FIRST), bytes)
}

const flip = (bytes: Buffer): void => {
  bytes[0] = bytes[0]! ^ 0x40
}

test.each([
  ['its body', 70],
  ['its length', 9],
  ['its offset', 7],
  ['its magic', 16],
  ['its CRC', 18],
])(
  'a corrupt batch before valid ones fails the load, and nothing is truncated: a byte of %s',
  async (_, at) => {
    await using workshop = new Workshop()
    const batchBytes = await written(workshop)
    change(workshop, 4 * batchBytes + at, flip)
    const before = readFileSync(workshop.path(FIRST))
    const opening = workshop.open({ isContiguous })
    await expect(opening).rejects.toMatchObject({
      code: 'METADATA_LOG_DAMAGED',
      position: 4 * batchBytes,
      path: workshop.path(FIRST),
    })
    expect(readFileSync(workshop.path(FIRST)).equals(before)).toBe(true)
    truncateSync(workshop.path(FIRST), 4 * batchBytes)
    expect((await workshop.open({ isContiguous })).logEndOffset).toBe(4)
  },
)

test('a corrupt batch at the end of a segment fails the load if other segments follow', async () => {
  await using workshop = new Workshop({ config: { segmentBytes: 500 } })
  await written(workshop)
  const { length } = readFileSync(workshop.path(FIRST))
  change(workshop, length - 3, flip)
  await expect(workshop.open({ isContiguous })).rejects.toThrow(/committed metadata follows/)
})

test('a torn tail is truncated', async () => {
  await using workshop = new Workshop()
  const batchBytes = await written(workshop)
  change(workshop, 9 * batchBytes + 70, flip)
  expect((await workshop.open({ isContiguous })).logEndOffset).toBe(9)
})

test('the log ends at a write lost in a power failure, even if a later write of its group survived', async () => {
  await using workshop = new Workshop()
  const batchBytes = await written(workshop)
  change(workshop, 8 * batchBytes, (bytes) => bytes.fill(0, 0, batchBytes))
  expect((await workshop.open({ isContiguous })).logEndOffset).toBe(8)
})
