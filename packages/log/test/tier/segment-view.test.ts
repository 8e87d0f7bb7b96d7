import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { offset } from '@samsa/base'
import { expect, test } from 'vitest'
import { batchOf } from '../support/batches.ts'
import { append } from '../support/log-calls.ts'
import { tiered, TieredNode } from './support.ts'

const DAMAGED = { code: 'LOG_SEGMENT_DAMAGED' }
const CHANGED = { code: 'LOG_SEGMENT_CHANGED' }

test('a view has the bytes of the segment’s files, and the state at its end', async () => {
  await using node = await TieredNode.start()
  const { tier } = node.log
  expect(tier.closedSegments(offset(25))).toMatchObject([
    { baseOffset: 20, nextOffset: 30 },
    { baseOffset: 30, nextOffset: 40 },
  ])
  const view = await tier.viewSegment(offset(10))
  expect(view).toMatchObject({ nextOffset: 20, maxTimestampMs: 1014, transactionIndex: undefined })
  expect(await tier.maxTimestampOf(offset(10))).toBe(1014)
  expect(view.leaderEpochs).toEqual([{ epoch: 1, startOffset: 10 }])
  expect(Buffer.from(view.leaderEpochCheckpoint).toString()).toBe('0\n2\n0 0\n1 10\n')
  const bytes = new Uint8Array(view.sizeBytes)
  await view.read(0, bytes)
  const files = [
    node.path(10),
    node.path(10, '.index'),
    node.path(10, '.timeindex'),
    node.path(20, '.snapshot'),
  ]
  expect(
    [bytes, view.offsetIndex, view.timeIndex, view.producerSnapshot].map((it) => Buffer.from(it)),
  ).toEqual(files.map((path) => readFileSync(path)))
  await expect(tier.viewSegment(offset(40))).rejects.toMatchObject(CHANGED)
})

test('a segment that has just closed is flushed, with its transaction index', async () => {
  await using node = await TieredNode.startWithAbort()
  const { transactionIndex } = await node.log.tier.viewSegment(offset(2))
  expect(Buffer.from(transactionIndex!)).toEqual(readFileSync(node.path(2, '.txnindex')))
  node.manager.updateConfig('t', { ...tiered, segmentBytes: 10_000_000 })
  for (const valueBytes of [600, 1200, 10]) await append(node.log, batchOf({ valueBytes }))
  await node.log.roll()
  expect(await node.log.tier.viewSegment(offset(3))).toMatchObject({ nextOffset: 7 })
  expect(node.log.recoveryPoint).toBe(7)
})

test('a transaction index that was damaged since it was written is refused until a restart has rebuilt it', async () => {
  await using node = await TieredNode.startWithAbort()
  await node.log.flush('flush')
  const path = node.path(2, '.txnindex')
  const intact = readFileSync(path)
  writeFileSync(path, Buffer.from(intact).fill(8, 9, 10))
  await expect(node.log.tier.viewSegment(offset(2))).rejects.toMatchObject(DAMAGED)
  await node.manager.close()
  const { transactionIndex } = await (await node.open()).tier.viewSegment(offset(2))
  expect(Buffer.from(transactionIndex!)).toEqual(intact)
})

test('a corrupt or missing producer snapshot is rebuilt', async () => {
  await using node = await TieredNode.start()
  const intact = readFileSync(node.path(30, '.snapshot'))
  writeFileSync(node.path(30, '.snapshot'), 'garbage')
  rmSync(node.path(20, '.snapshot'))
  expect(Buffer.from((await node.log.tier.viewSegment(offset(20))).producerSnapshot)).toEqual(
    intact,
  )
  expect(readFileSync(node.path(30, '.snapshot'))).toEqual(intact)
})

test.each<[string, (node: TieredNode) => Promise<unknown>]>([
  ['a truncation', (node) => node.log.truncateTo(offset(15))],
  ['its deletion', (node) => node.offload(20)],
  ['the log is closed', (node) => node.manager.close()],
])('a view cannot be read after %s', async (_, change) => {
  await using node = await TieredNode.start()
  const view = await node.log.tier.viewSegment(offset(10))
  await change(node)
  await expect(view.read(0, new Uint8Array(10))).rejects.toMatchObject(CHANGED)
})

test.each<[string, (bytes: Buffer) => Buffer]>([
  ['a wrong CRC', (bytes) => bytes.fill(0xff, 70, 71)],
  ['a wrong base offset', (bytes) => bytes.fill(12, 7, 8)],
  ['a wrong size', (bytes) => bytes.fill(1, 9, 10)],
])(
  'a segment with %s cannot be read or viewed again, although this process wrote it',
  async (_, damage) => {
    await using node = await TieredNode.start()
    writeFileSync(node.path(10), damage(readFileSync(node.path(10))))
    const view = await node.log.tier.viewSegment(offset(10))
    await expect(view.read(0, new Uint8Array(view.sizeBytes))).rejects.toMatchObject(DAMAGED)
    await expect(node.log.tier.viewSegment(offset(10))).rejects.toMatchObject(DAMAGED)
    expect(node.log.isOffline).toBe(false)
  },
)

test('a segment is refused before its upload if it is cut short, or corrupt and needed for a snapshot', async () => {
  await using node = await TieredNode.start()
  writeFileSync(node.path(10), readFileSync(node.path(10)).subarray(0, -1))
  writeFileSync(node.path(20), readFileSync(node.path(20)).fill(0xff, 70, 71))
  writeFileSync(node.path(30, '.snapshot'), 'garbage')
  for (const base of [10, 20])
    await expect(node.log.tier.viewSegment(offset(base))).rejects.toMatchObject(DAMAGED)
})

test('the segment after lost records is refused until the loss is accepted', async () => {
  await using node = await TieredNode.start()
  await node.manager.close()
  rmSync(node.path(0))
  rmSync(node.path(30))
  const { tier } = await node.open()
  expect(tier.closedSegments(offset(0))).toMatchObject([
    { baseOffset: 10 },
    { baseOffset: 20, nextOffset: 40 },
  ])
  await expect(tier.viewSegment(offset(10))).rejects.toThrow('offsets 0 to 9 are lost')
  await expect(tier.viewSegment(offset(20))).rejects.toMatchObject(DAMAGED)
  const directory = node.directories.paths[0]!
  rmSync(join(directory, 'lost-records'))
  await node.manager.lostRecords.list(directory)
  expect(await tier.viewSegment(offset(10))).toMatchObject({ nextOffset: 20 })
})
