import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { offset } from '@samsa/base'
import { repairPartition } from '@samsa/log/inspect'
import { expect, test } from 'vitest'
import { batchOf } from '../support/batches.ts'
import { appendAsCoordinator, markerOf, transactional } from '../support/transactions.ts'
import { TieredNode } from './support.ts'

const thorough = { tags: 'thorough' }
const REFUSED = /aborted records could be read as committed/

const repair = ({ directories: { fixture, paths } }: TieredNode): Promise<unknown> =>
  repairPartition(fixture.dependencies, paths[0]!, 't-0')

/** Returns a stopped node with one segment for each batch, of which the first is only in remote storage. */
async function stoppedWith(...batches: Uint8Array[]): Promise<TieredNode> {
  const node = await TieredNode.start('empty')
  for (const batch of [...batches, batchOf()]) {
    await appendAsCoordinator(node.log, batch)
    await node.log.roll()
  }
  await node.offload(1)
  await node.manager.close()
  return node
}

function corrupt(path: string): void {
  const bytes = readFileSync(path)
  writeFileSync(path, bytes.fill(255, bytes.length - 2))
}

test('a corrupt marker is not repaired if no file shows the remote records', thorough, async () => {
  await using node = await stoppedWith(transactional(9), batchOf(), markerOf(9, 'abort'))
  for (const path of [node.path(1, '.snapshot'), node.path('segment-manifest')]) rmSync(path)
  for (const name of ['recovery-point', 'replication'])
    rmSync(join(node.directories.paths[0]!, `${name}-offset-checkpoint`), { force: true })
  corrupt(node.path(2))
  await expect(repair(node)).rejects.toThrow(REFUSED)
})

test(
  'a transaction that may have ended in either of two gaps is not repaired',
  thorough,
  async () => {
    await using node = await stoppedWith(
      transactional(9),
      batchOf(),
      batchOf(),
      markerOf(9, 'abort'),
    )
    for (const path of [node.path(1), node.path(2, '.snapshot'), node.path(3)]) rmSync(path)
    await node.open()
    await node.manager.close()
    await expect(repair(node)).rejects.toThrow(REFUSED)
  },
)

test('a transaction that began in a gap stays aborted for the remote copy', thorough, async () => {
  await using node = await stoppedWith(batchOf(), transactional(9), markerOf(9, 'abort'))
  corrupt(node.path(1))
  await repair(node)
  await node.open()
  await node.offload(2)
  expect(node.log.lastStableOffset(node.log.logEndOffset)).toBe(4)
  expect(await node.log.abortedTransactions(offset(1), offset(2))).toMatchObject([
    { producerId: 9, firstOffset: 1, lastOffset: 2 },
  ])
})

test.each([['.txnindex'], ['.log'], ['.txnindex', '.log']])(
  'a transaction that began in a gap is not repaired if the %s of its abort is lost',
  thorough,
  async (...suffixes) => {
    const batches = [batchOf(), transactional(9), transactional(8), markerOf(9, 'abort')]
    await using node = await stoppedWith(...batches)
    corrupt(node.path(1))
    for (const suffix of suffixes) rmSync(node.path(3, suffix))
    await expect(repair(node)).rejects.toThrow(REFUSED)
  },
)

test('a gap that a start has found to hold no marker is repaired too', thorough, async () => {
  await using node = await stoppedWith(batchOf(), transactional(9), batchOf(), markerOf(9, 'abort'))
  for (const base of [1, 2]) rmSync(node.path(base))
  await node.open()
  await node.manager.close()
  await repair(node)
  await node.open()
  expect(await node.log.abortedTransactions(offset(1), offset(2))).toMatchObject([
    { producerId: 9, firstOffset: 1, lastOffset: 3 },
  ])
})

test('an offloaded segment that is back before a hole is left to a start', thorough, async () => {
  await using node = await TieredNode.start()
  const older = readFileSync(node.path(0))
  await node.offload(20)
  await node.manager.close()
  writeFileSync(node.path(0), older)
  await expect(repair(node)).rejects.toThrow(/Start the node/)
})

test('a repaired segment without records is copied like any other', thorough, async () => {
  await using node = await stoppedWith(batchOf(), batchOf({ count: 3 }))
  rmSync(node.path(1))
  await repair(node)
  await node.open()
  expect(node.log.tier.closedSegments(offset(1))[0]).toMatchObject({ baseOffset: 1, nextOffset: 4 })
  expect(await node.log.tier.viewSegment(offset(1))).toMatchObject({ nextOffset: 4 })
})
