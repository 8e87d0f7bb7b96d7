import { type Logger, nodeId, offset } from '@samsa/base'
import { emptyImage, UncleanElections } from '@samsa/metadata'
import { partitionChangeRecord, partitionChangeRecordSchema } from '@samsa/protocol'
import { testUuid } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { type FollowedPartition, Truncator } from '../src/index.ts'

const TOPIC_ID = testUuid(1)

/** In this test, broker 1 has offsets 0 to 19 and a high watermark of 10. */
class Follower {
  readonly elections = new UncleanElections(nodeId(1))
  readonly levels: string[] = []
  readonly log = {
    name: 't-0',
    localLogStartOffset: 0,
    logEndOffset: 20,
    truncateTo: (at: number) => Promise.resolve(void (this.log.logEndOffset = at)),
  }
  /** The log end offset at each call that saves records to a file before they are truncated. */
  readonly copies: number[] = []
  readonly truncator = new Truncator({
    logger: { log: (level: string) => void this.levels.push(level) } as unknown as Logger,
    uncleanElections: this.elections,
    kept: {
      keep: (log, _from, isCancelled) => {
        this.copies.push(log.logEndOffset)
        return Promise.resolve(isCancelled() ? undefined : { path: 'p', endOffset: offset(20) })
      },
    },
  })

  replay(isr: number[], leaderRecoveryState = -1): void {
    const message = partitionChangeRecord({
      topicId: TOPIC_ID,
      partitionId: 0,
      isr,
      leaderRecoveryState,
    })
    this.elections.replay({ type: partitionChangeRecordSchema.type!, version: 2, message })
  }

  async truncate(at: number, isCancelled = false): Promise<unknown> {
    const partition = { log: this.log, topicId: TOPIC_ID, partition: 0, highWatermark: 10 }
    const followed = partition as unknown as FollowedPartition
    await this.truncator.truncate(followed, offset(at), nodeId(2), () => isCancelled)
    const { copies, levels, log, truncator } = this
    return { copies, levels, end: log.logEndOffset, count: truncator.lossyCount }
  }
}

const routine = (end: number): unknown => ({ copies: [], levels: ['info'], end, count: 0 })
const lossy = (end: number): unknown => ({ copies: [20], levels: ['error'], end, count: 1 })

test('a truncation above the high watermark after a clean failover is routine', async () => {
  const follower = new Follower()
  follower.replay([2, 3])
  expect(await follower.truncate(10)).toEqual(routine(10))
})

test('a truncation below the high watermark is copied first, logged as an error and counted', async () => {
  expect(await new Follower().truncate(9)).toEqual(lossy(9))
})

test('any truncation after an unclean election counts as lossy, even if the leader has recovered since', async () => {
  const follower = new Follower()
  follower.replay([2], 1)
  follower.replay([2, 3], 0)
  expect(await follower.truncate(15)).toEqual(lossy(15))
})

test('an unclean election no longer counts once the replica has been in the ISR again', async () => {
  const follower = new Follower()
  follower.replay([2], 1)
  follower.replay([2, 1])
  expect(await follower.truncate(15)).toEqual(routine(15))
})

test('a snapshot in which the replica is outside the ISR may hide an unclean election', async () => {
  const outcomeWith = (isr: number[]): Promise<unknown> => {
    const follower = new Follower()
    const partitions = [{ replicas: [1, 2], isr, eligibleLeaderReplicas: [] }]
    const topics = { values: () => [{ id: TOPIC_ID, partitions }] }
    follower.elections.loadSnapshot({ ...emptyImage, topics: topics as never })
    return follower.truncate(15)
  }
  expect([await outcomeWith([2]), await outcomeWith([2, 1])]).toEqual([lossy(15), routine(15)])
})

test('the log is unchanged if the leader changes while the records are being copied', async () => {
  expect(await new Follower().truncate(5, true)).toMatchObject({ levels: [], end: 20, count: 0 })
})
