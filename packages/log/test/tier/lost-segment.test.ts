import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { offset } from '@samsa/base'
import { errorName } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { batchOf, sequenced } from '../support/batches.ts'
import { append } from '../support/log-calls.ts'
import { appendAsCoordinator, markerOf, transactional } from '../support/transactions.ts'
import { tiered, TieredNode } from './support.ts'

const thorough = { tags: 'thorough' }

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

