import { offset } from '@samsa/base'
import type { TierRestart } from '@samsa/log'
import { expect, test } from 'vitest'
import { batchOf, sequenced } from '../support/batches.ts'
import { append } from '../support/log-calls.ts'
import { tiered, TieredNode } from './support.ts'

async function stateAt30(): Promise<TierRestart> {
  await using leader = await TieredNode.start()
  return { ...(await leader.log.tier.viewSegment(offset(20))), logStartOffset: offset(15) }
}

test('a follower continues after a remote segment with its epochs and producers, also after a crash', async () => {
  await using node = await TieredNode.start('empty')
  await append(node.log, batchOf({ producerId: 3, producerEpoch: 0, baseSequence: 0 }))
  await node.log.tier.restart(await stateAt30())
  for (const _ of ['before', 'after']) {
    expect([node.epochs, ...node.offsets, node.lost]).toEqual(['1@15 2@20', 15, 30, 30, []])
    expect(node.log.activeProducers()).toMatchObject([{ producerId: 7, lastSequence: 14 }])
    await node.manager.abandon()
    await node.open()
  }
  expect(await append(node.log, sequenced(10, 5))).toMatchObject({
    isDuplicate: true,
    baseOffset: 20,
  })
})

test('a restart with a corrupt file, or of a log that is not tiered, changes nothing', async () => {
  await using node = await TieredNode.start()
  const state = await stateAt30()
  for (const file of ['producerSnapshot', 'leaderEpochCheckpoint']) {
    const restart = node.log.tier.restart({ ...state, [file]: Buffer.from('garbage') })
    await expect(restart).rejects.toMatchObject({ code: 'LOG_FILE_FORMAT' })
  }
  node.manager.updateConfig('t', { ...tiered, isTiered: false })
  await expect(node.log.tier.restart(state)).rejects.toMatchObject({ code: 'LOG_SEGMENT_CHANGED' })
  expect([node.log.isOffline, ...node.offsets]).toEqual([false, 0, 0, 40])
})

test('a restart on a full disk leaves an empty log, and can be repeated', async () => {
  await using node = await TieredNode.start()
  const state = await stateAt30()
  const free = node.directories.failing.fail(['open'], /epoch-checkpoint\.tmp$/, 'DISK_FULL')
  await expect(node.log.tier.restart(state)).rejects.toMatchObject({ code: 'LOG_DISK_FULL' })
  expect([node.log.producerCount, ...node.offsets]).toEqual([0, 15, 15, 15])
  free()
  await node.log.tier.restart(state)
  expect(node.offsets).toEqual([15, 30, 30])
})

test('a truncation keeps the remote range, unless it ends inside it: the log start offset never rises', async () => {
  await using node = await TieredNode.start()
  await node.log.deleteRecordsBefore(offset(5))
  await node.offload(20)
  await node.log.truncateTo(offset(20))
  expect([node.epochs, ...node.offsets]).toEqual(['0@5 1@10', 5, 20, 20])
  expect(node.log.activeProducers()).toMatchObject([{ lastSequence: 9 }])
  await node.log.truncateTo(offset(15))
  expect([node.epochs, ...node.offsets, node.log.producerCount]).toEqual(['', 5, 5, 5, 0])
})

test.each([20, 40])(
  'a move keeps the remote range, its epochs and its producers (local start %i)',
  async (localStart) => {
    await using node = await TieredNode.start()
    await node.offload(localStart)
    await node.manager.move('t', 0, node.manager.directories[1]!)
    await expect.poll(() => node.directories.folders()).toEqual(['b t-0'])
    await node.manager.abandon()
    await node.open()
    expect([node.epochs, ...node.offsets, node.lost]).toEqual([
      '0@0 1@10 2@20 3@30',
      0,
      localStart,
      40,
      [],
    ])
    expect(node.log.activeProducers()).toMatchObject([{ lastSequence: 19 }])
  },
)

test('a resumed move discards copied segments that its source has only in remote storage, and so cannot verify', async () => {
  await using node = await TieredNode.start()
  await node.manager.close()
  await node.open(tiered, {}, { assignMove: () => false })
  await node.manager.move('t', 0, node.manager.directories[1]!)
  await expect.poll(() => [...node.manager.futures()][0]!.recoveryPoint).toBe(40)
  await node.offload(20)
  await node.manager.close()
  await node.open()
  await expect.poll(() => node.log.directoryId).toBe(node.directories.idOf(1))
  expect([...node.offsets, node.lost]).toEqual([0, 20, 40, []])
})
