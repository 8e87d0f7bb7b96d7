import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { offset } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { batchOf, sequenced } from '../support/batches.ts'
import { append } from '../support/log-calls.ts'
import { repair } from '../support/lost-segment.ts'
import { TieredNode } from './support.ts'

const thorough = { tags: 'thorough' }
const THREE_DAYS_MS = 3 * 86_400_000
const send = (node: TieredNode, batch: Uint8Array) => append(node.log, batch, { leaderEpoch: 3 })
const retryOffset30 = (node: TieredNode) => send(node, sequenced(15, 5))

/** Loses a segment that remote storage lacks, stops the node, and deletes `lost-records`. Returns the segment's bytes. */
async function loseUncopied(node: TieredNode, base: number): Promise<Buffer> {
  await node.manager.close()
  const backup = readFileSync(node.path(base))
  rmSync(node.path(base))
  const { tier } = await node.open()
  await tier.settleGap(tier.uncheckedGaps[0]!, undefined)
  await node.manager.close()
  rmSync(join(node.directories.paths[0]!, 'lost-records'))
  return backup
}

async function loseAndRestore(node: TieredNode, base: number): Promise<void> {
  writeFileSync(node.path(base), await loseUncopied(node, base))
  await node.open()
  await send(node, batchOf())
  await node.log.roll()
  await node.log.flush('flush')
}

/** Starts the node, and reports that remote segments cover the offsets of every unchecked gap. */
async function openWithCopies(node: TieredNode, producerSnapshot: Uint8Array): Promise<void> {
  const { tier } = await node.open()
  for (const gap of tier.uncheckedGaps)
    await tier.settleGap(gap, { readable: [gap], producerSnapshot })
}

test.each(['offloaded', 'lost again and repaired'])(
  'a retry succeeds as a duplicate if its restored segment is copied and then %s',
  async (event) => {
    await using node = await TieredNode.start()
    await loseAndRestore(node, 30)
    const { producerSnapshot } = await node.log.tier.viewSegment(offset(30))
    if (event === 'offloaded') await node.offload(40)
    await node.manager.close()
    if (event !== 'offloaded') {
      rmSync(node.path(30))
      await repair(node.directories)
    }
    await openWithCopies(node, producerSnapshot)
    expect(await retryOffset30(node)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 30 })
  },
)

test('a restored segment does not bring back an expired producer', thorough, async () => {
  await using node = await TieredNode.start()
  await loseAndRestore(node, 10)
  await node.manager.close()
  node.directories.fixture.clock.setWallMs(THREE_DAYS_MS)
  await node.open()
  const next = sequenced(20, 1, { timestamp: THREE_DAYS_MS })
  expect(await send(node, next)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 41 })
})

test('a segment cannot be restored once its offsets are uploaded without it', async () => {
  await using node = await TieredNode.start()
  const backup = await loseUncopied(node, 30)
  await node.open()
  expect(await node.log.tier.viewSegment(offset(20))).toMatchObject({ nextOffset: 40 })
  await node.manager.abandon()
  for (let attempt = 0; attempt < 2; attempt++) {
    writeFileSync(node.path(30), backup)
    await expect(node.open()).rejects.toThrow(
      /30\.log cannot be restored, because .* remote storage/,
    )
    await node.manager.close()
    rmSync(node.path(30))
    await node.open()
    expect(node.offsets).toEqual([0, 0, 40])
    expect(node.lost).toEqual([[30, 40]])
    await node.manager.close()
  }
})

test('a segment can be restored after the upload of other offsets', thorough, async () => {
  await using node = await TieredNode.start()
  const backup = await loseUncopied(node, 30)
  await node.open()
  await node.log.tier.viewSegment(offset(10))
  await node.manager.close()
  writeFileSync(node.path(30), backup)
  await node.open()
  expect(await retryOffset30(node)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 30 })
})

test('a remote segment that lacks a lost batch does not confirm its retry', thorough, async () => {
  await using node = await TieredNode.start()
  await loseUncopied(node, 30)
  await node.open()
  const { producerSnapshot } = await node.log.tier.viewSegment(offset(20))
  await node.manager.close()
  rmSync(node.path(20))
  await openWithCopies(node, producerSnapshot)
  expect((await retryOffset30(node)).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
})

test('the empty batches of a repair do not count as a restore', async () => {
  await using node = await TieredNode.start()
  await loseUncopied(node, 20)
  await node.open()
  await node.log.tier.viewSegment(offset(10))
  await node.manager.close()
  writeFileSync(node.path(10), '')
  await repair(node.directories)
  await node.open()
  expect(node.offsets).toEqual([0, 0, 40])
})

test(
  'a segment with a gap is uploaded only after remote storage is checked',
  thorough,
  async () => {
    await using node = await TieredNode.start()
    await node.manager.close()
    rmSync(node.path(30))
    await repair(node.directories)
    const { tier } = await node.open()
    await expect(tier.viewSegment(offset(20))).rejects.toThrow('remote storage must be checked')
    await tier.settleGap(tier.uncheckedGaps[0]!, undefined)
    expect(await tier.viewSegment(offset(20))).toMatchObject({ nextOffset: 40 })
  },
)

test(
  'an unchecked gap below the log start offset does not hold up an upload',
  thorough,
  async () => {
    await using node = await TieredNode.start()
    await node.manager.close()
    const bytes = readFileSync(node.path(10))
    bytes[sequenced(5, 5).length - 1]! ^= 1
    writeFileSync(node.path(10), bytes)
    await repair(node.directories)
    const { tier } = await node.open()
    expect(tier.uncheckedGaps).toMatchObject([{ from: 10, to: 15 }])
    await node.log.deleteRecordsBefore(offset(15))
    expect(await tier.viewSegment(offset(10))).toMatchObject({ nextOffset: 20 })
  },
)
