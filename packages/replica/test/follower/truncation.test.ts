import { offset } from '@samsa/base'
import { expect, test } from 'vitest'
import { inCluster } from './support/cluster.ts'

/** Describes a log as its leader epochs in order, each with its number of records. */
type History = readonly (readonly [epoch: number, records: number])[]

interface Case {
  readonly what: string
  readonly leader: History
  readonly follower: History
  /** The offsets to which the follower's log is truncated, in order. */
  readonly cuts: readonly number[]
}

const cases: readonly Case[] = [
  { what: 'is empty', leader: [[1, 5]], follower: [], cuts: [] },
  {
    what: 'is behind',
    leader: [
      [1, 5],
      [2, 3],
    ],
    follower: [[1, 4]],
    cuts: [],
  },
  { what: 'has the same', leader: [[1, 5]], follower: [[1, 5]], cuts: [] },
  { what: 'has more of an epoch than the leader', leader: [[1, 5]], follower: [[1, 8]], cuts: [5] },
  {
    what: 'has more of an epoch, and the leader has gone on since (KIP-101)',
    leader: [
      [1, 5],
      [2, 9],
    ],
    follower: [[1, 8]],
    cuts: [5],
  },
  {
    what: 'led in an epoch that no other replica knows',
    leader: [
      [1, 5],
      [3, 2],
    ],
    follower: [
      [1, 5],
      [2, 4],
    ],
    cuts: [5],
  },
  {
    what: 'led in turns with the leader, each without the other (KIP-279)',
    leader: [
      [1, 10],
      [3, 5],
      [5, 5],
    ],
    follower: [
      [1, 12],
      [2, 4],
      [4, 4],
    ],
    cuts: [15, 10],
  },
  {
    what: 'has nothing in common with the leader',
    leader: [
      [2, 3],
      [4, 3],
    ],
    follower: [
      [1, 3],
      [3, 5],
    ],
    cuts: [3, 0],
  },
  {
    what: 'has records and the leader none',
    leader: [],
    follower: [
      [1, 5],
      [2, 2],
    ],
    cuts: [0],
  },
]

test.each(cases)('a follower that $what ends with the log of its leader', async (one) => {
  for (const writes of [0, 2]) {
    await inCluster(2, async ({ brokers, logger, until }) => {
      const [leader, follower] = [brokers[0]!, brokers[1]!]
      for (const [epoch, records] of one.leader) await leader.fill(epoch, records)
      for (const [epoch, records] of one.follower) await follower.fill(epoch, records)
      leader.lead(9)
      await leader.write(writes)
      follower.follow(leader, 9)
      const { logEndOffset } = leader.log
      await until(
        () =>
          follower.log.logEndOffset === logEndOffset &&
          follower.partition.highWatermark === logEndOffset,
      )
      expect(await follower.content()).toEqual(await leader.content())
      expect(logger.fields.map(({ to }) => to)).toEqual(one.cuts)
    })
  }
})

test('a restarted follower with no room to copy a committed segment removes the later ones, and resumes', async () => {
  await inCluster(2, async ({ brokers, logger, pass, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    await leader.fill(1, 5)
    await follower.fill(1, 8)
    await follower.log.roll()
    await follower.fill(1, 3)
    follower.host.kill()
    follower.host.restart()
    await follower.start()
    follower.partition.highWatermark = offset(11)
    let usableBytes = 1
    follower.host.doors.disk.volume = async () => ({ totalBytes: 9000, usableBytes })
    leader.lead(9)
    await leader.write(2)
    follower.follow(leader, 9)
    await pass(10_000)
    expect([follower.log.logEndOffset, follower.partition.highWatermark]).toEqual([8, 8])
    expect(logger.lines.filter((line) => line.includes('no room to copy'))).toHaveLength(1)
    usableBytes = 9000
    await until(() => follower.partition.highWatermark === 7)
    expect(await follower.content()).toEqual(await leader.content())
  })
})
