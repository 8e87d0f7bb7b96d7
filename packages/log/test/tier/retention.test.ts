import { rmSync } from 'node:fs'
import { leaderEpoch, offset } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { batchOf } from '../support/batches.ts'
import { append, read } from '../support/log-calls.ts'
import { tiered, TieredNode } from './support.ts'

test('local retention deletes only whole copied segments, and keeps the log start offset and the epochs', async () => {
  await using node = await TieredNode.start()
  await node.retain({ localRetentionMs: 1 })
  expect(node.offsets).toEqual([0, 0, 40])
  node.markCopied(29)
  await node.retain({ localRetentionMs: 1 })
  expect(node.offsets).toEqual([0, 20, 40])
  expect(node.epochs).toBe('0@0 1@10 2@20 3@30')
  expect(await read(node.log, 19)).toMatchObject({
    errorCode: ErrorCode.OFFSET_OUT_OF_RANGE,
    logStartOffset: 0,
  })
  expect((await read(node.log, 20)).baseOffset).toBe(20)
})

test('copied segments within the local limits stay, and so do all while copying is disabled', async () => {
  await using node = await TieredNode.start()
  node.markCopied(40)
  await node.retain({ localRetentionBytes: 0, isRemoteCopyDisabled: true })
  expect(node.offsets).toEqual([0, 0, 40])
  await node.retain({ localRetentionMs: 990 })
  expect(node.offsets).toEqual([0, 10, 40])
  await node.retain({ localRetentionBytes: (node.log.sizeBytes / 3) * 2 })
  expect(node.offsets).toEqual([0, 20, 40])
})

test('local retention applies without a cleanup policy, but total retention does not', async () => {
  await using node = await TieredNode.start()
  node.markCopied(20)
  await node.retain({ isDeleted: false, retentionMs: 1, retentionBytes: 0, localRetentionMs: 1 })
  expect(node.offsets).toEqual([0, 20, 40])
})

test.each<[string, (node: TieredNode) => unknown]>([
  ['a truncation', (node) => node.log.truncateTo(offset(35))],
  ['a role change', (node) => node.log.tier.forgetHighestRemoteOffset()],
  ['a restart', (node) => node.manager.close().then(() => node.open())],
  ['disabling', (node) => node.retain({ isTiered: false })],
])('after %s, local retention waits for the highest remote offset', async (_, change) => {
  await using node = await TieredNode.start()
  node.markCopied(20)
  await change(node)
  expect(node.log.tier.highestRemoteOffset).toBeUndefined()
  await node.retain({ localRetentionBytes: 0 })
  expect(node.log.localLogStartOffset).toBe(0)
})

test('a remote offset counts only in the epoch that the log has there, and only up to the log end', async () => {
  await using node = await TieredNode.start()
  const { tier } = node.log
  expect(tier.setHighestRemoteOffset(offset(25), leaderEpoch(1))).toBe(false)
  expect(tier.setHighestRemoteOffset(offset(90), leaderEpoch(4))).toBe(false)
  expect(tier.highestRemoteOffset).toBeUndefined()
  expect(tier.setHighestRemoteOffset(offset(90), leaderEpoch(3))).toBe(true)
  expect(tier.highestRemoteOffset).toBe(39)
})

test('an expired active segment is rolled, and deleted only once it is copied', async () => {
  await using node = await TieredNode.start()
  let rolls = 0
  node.log.tier.setRollListener(() => (rolls += 1))
  await append(node.log, batchOf(), { leaderEpoch: 3 })
  node.markCopied(40)
  await node.retain({ localRetentionMs: 1 })
  expect([rolls, ...node.offsets]).toEqual([1, 0, 40, 41])
  await node.offload(41)
  expect([rolls, ...node.offsets]).toEqual([1, 0, 41, 41])
})

test('without uploads, local records are deleted at the total retention time', async () => {
  await using node = await TieredNode.start()
  await node.retain({ localRetentionMs: 1, retentionMs: 980 })
  expect(node.offsets).toEqual([20, 20, 40])
  await node.manager.abandon()
  await node.open()
  expect([node.epochs, ...node.offsets]).toEqual(['2@20 3@30', 20, 20, 40])
})

test('expired local records stay while remote records precede them, which may be newer', async () => {
  await using node = await TieredNode.start()
  await node.offload(10)
  await node.retain({ localRetentionMs: 1, retentionMs: 980 })
  expect(node.offsets).toEqual([0, 10, 40])
  await node.log.deleteRecordsBefore(offset(10))
  await node.retain({ localRetentionMs: 1, retentionMs: 980 })
  expect(node.offsets).toEqual([20, 20, 40])
})

test('remote records expire by size only if the local bytes alone exceed the total limit', async () => {
  await using node = await TieredNode.start()
  await node.offload(10)
  const retentionBytes = (node.log.sizeBytes / 3) * 2
  await node.retain({ retentionBytes: retentionBytes + 1 })
  expect(node.offsets).toEqual([0, 10, 40])
  await node.retain({ retentionBytes })
  expect(node.offsets).toEqual([20, 20, 40])
})

test('DeleteRecords below and above the local start survives a crash', async () => {
  await using node = await TieredNode.start()
  await node.offload(20)
  await node.log.deleteRecordsBefore(offset(15))
  await node.manager.abandon()
  await node.open()
  expect([node.epochs, ...node.offsets]).toEqual(['1@15 2@20 3@30', 15, 20, 40])
  await node.log.deleteRecordsBefore(offset(35))
  await node.manager.runRetention()
  expect([node.log.segmentCount, ...node.offsets]).toEqual([2, 35, 35, 40])
})

const disabled = { ...tiered, isTiered: false, deletesRemoteOnDisable: true }

test('disabling raises the log start offset to the local one, also while the node is stopped', async () => {
  await using node = await TieredNode.start()
  await node.offload(10)
  await node.manager.close()
  await node.open(disabled)
  expect([node.epochs, ...node.offsets]).toEqual(['1@10 2@20 3@30', 10, 10, 40])
  node.manager.updateConfig('t', tiered)
  await node.offload(20)
  const starts: number[] = []
  node.log.setListener({ onStartOffset: (log) => starts.push(log.logStartOffset) })
  node.manager.updateConfig('t', disabled)
  expect(starts).toEqual([20])
  await node.manager.close()
  await node.open()
  expect([node.epochs, ...node.offsets]).toEqual(['2@20 3@30', 20, 20, 40])
})

test('a config that lacks tiering but asks for no deletion keeps all records while some are remote', async () => {
  await using node = await TieredNode.start()
  await node.offload(10)
  const earlier = { ...tiered, isTiered: false, retentionBytes: 0 }
  node.manager.updateConfig('t', earlier)
  await node.manager.close()
  await node.open(earlier)
  await node.manager.runRetention()
  expect(node.offsets).toEqual([0, 10, 40])
  await node.log.deleteRecordsBefore(offset(10))
  await node.manager.runRetention()
  expect([node.log.config.isTiered, ...node.offsets]).toEqual([false, 40, 40, 40])
})

test('a missing producer snapshot is rebuilt before the segments that it replaces are deleted', async () => {
  await using node = await TieredNode.start()
  await node.manager.close()
  for (const path of node.pathsEndingIn('.snapshot')) rmSync(path)
  await node.open()
  await node.offload(40)
  await node.manager.abandon()
  expect((await node.open()).activeProducers()).toMatchObject([{ lastSequence: 19 }])
  expect(node.offsets).toEqual([0, 40, 40])
})

test('a transaction with remote records and a local abort marker is listed, also after its index is lost', async () => {
  await using node = await TieredNode.startWithAbort()
  const aborted = [{ producerId: 9, firstOffset: 0, lastOffset: 2 }]
  expect(await node.log.abortedTransactions(offset(0), offset(1))).toMatchObject(aborted)
  await node.manager.close()
  rmSync(node.path(2, '.txnindex'))
  await node.open()
  expect(await node.log.abortedTransactions(offset(0), offset(1))).toMatchObject(aborted)
})

test('on a full disk, local retention deletes the segments that were flushed, and no others', async () => {
  await using node = await TieredNode.start()
  node.directories.failing.fail(['open'], /(41\.snapshot|\.tmp)$/, 'DISK_FULL')
  await append(node.log, batchOf(), { leaderEpoch: 4 })
  await node.log.roll()
  await node.offload(41)
  expect([node.log.isOffline, ...node.offsets]).toEqual([false, 0, 30, 41])
})
