import { type Logger, nodeId, offset } from '@samsa/base'
import { LogTooManyFilesError } from '@samsa/log'
import { emptyImage, UncleanElections } from '@samsa/metadata'
import { partitionChangeRecord, partitionChangeRecordSchema } from '@samsa/protocol'
import { testUuid } from '@samsa/testkit/by-hand'
import { expect, test, vi } from 'vitest'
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
    latestLeaderEpoch: 1,
    truncateTo: vi.fn<(at: number) => Promise<void>>((at) =>
      Promise.resolve(void (this.log.logEndOffset = at)),
    ),
  }
  /** The log end offset at each call that saves records to a file before they are truncated. */
  readonly copies: number[] = []
  savedTo = 20
  readonly truncator = new Truncator({
    logger: { log: (level: string) => void this.levels.push(level) } as unknown as Logger,
    uncleanElections: this.elections,
    kept: {
      keep: (log, _from, isCancelled) => {
        this.copies.push(log.logEndOffset)
        return Promise.resolve(
          isCancelled() ? undefined : { path: 'p', endOffset: offset(this.savedTo) },
        )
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

test.for([
  { epoch: 1, copies: [20] },
  { epoch: 2, copies: [20, 20] },
])(
  'a postponed truncation saves its records again only if the log has changed: %o',
  async ({ epoch, copies }) => {
    const follower = new Follower()
    for (let attempt = 0; attempt < 2; attempt++) {
      follower.log.truncateTo.mockRejectedValueOnce(new LogTooManyFilesError('the truncation'))
      await expect(follower.truncate(5)).rejects.toThrow(LogTooManyFilesError)
    }
    follower.log.latestLeaderEpoch = epoch
    expect(await follower.truncate(5)).toEqual({
      copies,
      levels: ['warn', 'error'],
      end: 5,
      count: 1,
    })
  },
)

test.for([
  { savedTo: 7, saves: [1, 1, 2, 2] },
  { savedTo: 20, saves: [1, 1, 1, 1] },
])('a file that was cut short is saved once more when the disk has room: %o', async (row) => {
  const follower = Object.assign(new Follower(), { savedTo: row.savedTo })
  const saves: number[] = []
  const error = new LogTooManyFilesError('the truncation')
  error.hasRoom = async () => saves.length >= 2
  follower.log.truncateTo.mockRejectedValue(error)
  while (saves.length < 4) {
    await expect(follower.truncate(5)).rejects.toBe(error)
    saves.push(follower.copies.length)
  }
  expect(saves).toEqual(row.saves)
})
