import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { offset } from '@samsa/base'
import { repairPartition } from '@samsa/log/inspect'
import { errorName } from '@samsa/protocol'
import { expect, test, vi } from 'vitest'
import type { Log } from '../../src/partition/log.ts'
import { batchOf, sequenced } from '../support/batches.ts'
import { append } from '../support/log-calls.ts'
import { appendAsCoordinator, markerOf, transactional } from '../support/transactions.ts'
import { tiered, TieredNode } from './support.ts'

const thorough = { tags: 'thorough' }
const untiered = { ...tiered, isTiered: false }

const replays: Record<string, (node: TieredNode) => Promise<void>> = {
  'a truncation': async ({ log }) => {
    await log.truncateTo(offset(3))
    await appendAsCoordinator(log, markerOf(9, 'abort'))
  },
  'local retention and the loss of its index': async (node) => {
    await node.offload(2)
    await node.manager.close()
    rmSync(node.path(2, '.txnindex'))
    await node.open()
  },
}

test.each(Object.keys(replays).flatMap((it) => [[it, true] as const, [it, false] as const]))(
  'an abort outlasts %s, if an open log loses the snapshot after a gap (found at startup: %s)',
  thorough,
  async (name, isFound) => {
    await using node = await TieredNode.start('empty')
    for (const batch of [batchOf(), transactional(9)]) {
      await appendAsCoordinator(node.log, batch)
      await node.log.roll()
    }
    for (const batch of [isFound ? transactional(9) : batchOf(), markerOf(9, 'abort')])
      await appendAsCoordinator(node.log, batch)
    await node.log.flush('flush')
    if (isFound) {
      await node.manager.close()
      rmSync(node.path(1))
      await node.open()
    } else writeFileSync(node.path(1), '')
    rmSync(node.path(2, '.snapshot'))
    await replays[name]!(node)
    expect(await node.log.abortedTransactions(offset(1), offset(2))).toMatchObject([
      { producerId: 9, firstOffset: 1, lastOffset: 3 },
    ])
    expect(node.log.lastStableOffset(node.log.logEndOffset)).toBe(4)
  },
)

test('the retry of a lost batch is acknowledged only once it is restored', thorough, async () => {
  await using node = await TieredNode.start('filled', untiered)
  const retryAfter = async (change: () => void): Promise<unknown> => {
    await node.manager.close()
    change()
    const { errorCode, baseOffset } = await append(await node.open(untiered), sequenced(15, 5))
    return [errorName(errorCode), baseOffset]
  }
  const backup = readFileSync(node.path(30))
  const accept = (): void => rmSync(join(node.directories.paths[0]!, 'lost-records'))
  expect(await retryAfter(() => rmSync(node.path(30)))).toEqual(['KAFKA_STORAGE_ERROR', -1])
  expect(await retryAfter(accept)).toEqual(['OUT_OF_ORDER_SEQUENCE_NUMBER', -1])
  expect(await retryAfter(() => writeFileSync(node.path(30), backup))).toEqual(['NONE', 30])
})

test(
  'a restored batch is recognized although the snapshots were rebuilt without it',
  thorough,
  async () => {
    await using node = await TieredNode.start('filled', untiered)
    await node.manager.close()
    const backup = readFileSync(node.path(30))
    for (const path of [node.path(30), ...node.pathsEndingIn('.snapshot')]) rmSync(path)
    await node.open(untiered)
    await node.manager.close()
    writeFileSync(node.path(30), backup)
    expect(await append(await node.open(untiered), sequenced(15, 5))).toMatchObject({
      baseOffset: 30,
    })
  },
)

test.each([true, false])(
  'a copied batch is recognized after a repair and a truncation (accepted before: %s)',
  thorough,
  async (isAccepted) => {
    await using node = await TieredNode.start()
    const { fixture, paths } = node.directories
    const { producerSnapshot } = await node.log.tier.viewSegment(offset(30))
    await node.manager.close()
    rmSync(node.path(30))
    if (isAccepted) {
      await node.open()
      await node.manager.close()
      rmSync(join(paths[0]!, 'lost-records'))
    }
    await repairPartition(fixture.dependencies, paths[0]!, 't-0')
    const log = await node.open()
    for (const _ of ['after the repair', 'after the truncation']) {
      expect(errorName((await append(log, sequenced(15, 5))).errorCode)).toBe('KAFKA_STORAGE_ERROR')
      const readable = log.tier.uncheckedGaps
      await log.tier.settleGap(readable[0]!, { readable, producerSnapshot })
      expect(await append(log, sequenced(15, 5))).toMatchObject({ baseOffset: 30 })
      await append(log, batchOf())
      await log.truncateTo(offset(40))
    }
  },
)

test('a move keeps the abort of a transaction that began in a gap', thorough, async () => {
  await using node = await TieredNode.start('empty')
  for (const batch of [batchOf(), transactional(9), markerOf(9, 'abort')]) {
    await appendAsCoordinator(node.log, batch)
    await node.log.roll()
  }
  await node.manager.close()
  rmSync(node.path(1))
  const log = await node.open()
  const logged = vi.spyOn((log as Log).core.environment.logger, 'log')
  const target = node.manager.directories[1]!
  const isMoved = (): boolean => log.directoryId === target.meta.directoryId
  await node.manager.move('t', 0, target)
  await expect
    .poll(() => isMoved() || logged.mock.calls.some(([, text]) => text.includes('failed to copy')))
    .toBe(true)
  await node.offload(2)
  await expect.poll(isMoved, { timeout: 10_000 }).toBe(true)
  expect(await log.abortedTransactions(offset(1), offset(2))).toMatchObject([{ firstOffset: 1 }])
})

test(
  'a later copy does not acknowledge the part of a gap that was not copied',
  thorough,
  async () => {
    await using node = await TieredNode.start()
    await node.manager.close()
    for (const base of [20, 30]) rmSync(node.path(base))
    for (const to of [30, 40]) {
      const log = await node.open()
      await log.tier.settleGap(log.tier.uncheckedGaps[0]!, { readable: [{ from: 20, to }] })
      expect(errorName((await append(log, sequenced(15, 5))).errorCode)).toBe('KAFKA_STORAGE_ERROR')
      await node.manager.close()
    }
  },
)

test('an uncopied gap holds back readers if another replica may copy it', thorough, async () => {
  await using node = await TieredNode.start('empty')
  for (const batch of [batchOf(), transactional(9), markerOf(9, 'abort')]) {
    await appendAsCoordinator(node.log, batch)
    await node.log.roll()
  }
  await node.manager.close()
  const checkpoint = join(node.directories.paths[0]!, 'recovery-point-offset-checkpoint')
  const derived = ['.snapshot', '.txnindex', 'manifest'].flatMap((it) => node.pathsEndingIn(it))
  for (const path of [node.path(1), checkpoint, ...derived]) rmSync(path)
  const log = await node.open(tiered, { isOnlyReplica: false })
  await log.tier.settleGap(log.tier.uncheckedGaps[0]!, undefined)
  expect(await log.abortedTransactions(offset(1), offset(2))).toEqual([])
  expect(log.lastStableOffset(log.logEndOffset)).toBe(1)
})

test.each(['restored', 'lost while the node runs'])(
  'a truncation keeps the sequences of a segment that is %s',
  thorough,
  async (kind) => {
    await using node = await TieredNode.start('filled', kind === 'restored' ? untiered : tiered)
    const backup = readFileSync(node.path(30))
    if (kind === 'restored') {
      await node.manager.close()
      for (const path of [node.path(30), ...node.pathsEndingIn('.snapshot')]) rmSync(path)
      await node.open(untiered)
      await node.manager.close()
      writeFileSync(node.path(30), backup)
      await node.open(untiered)
    } else {
      writeFileSync(node.path(30), '')
      rmSync(node.path(40, '.snapshot'))
    }
    await append(node.log, batchOf())
    await node.log.truncateTo(offset(40))
    expect(await append(node.log, sequenced(15, 5))).toMatchObject({ baseOffset: 30 })
  },
)

test('remote storage is checked again if a restored segment is lost again', thorough, async () => {
  await using node = await TieredNode.start()
  await node.manager.close()
  const backup = readFileSync(node.path(30))
  rmSync(node.path(30))
  const { tier } = await node.open()
  await tier.settleGap(tier.uncheckedGaps[0]!, undefined)
  await node.manager.close()
  writeFileSync(node.path(30), backup)
  await append(await node.open(), batchOf())
  expect(node.log.tier.uncheckedGaps).toEqual([])
  await node.log.roll()
  await node.manager.close()
  rmSync(node.path(30))
  expect((await node.open()).tier.uncheckedGaps).toMatchObject([{ from: 30, to: 40 }])
})
