import type { Move, ProposalCost } from '@samsa/reassignment'
import { boolean, list, nullable, number, object, string, type JsonShape } from '../frame/shape.ts'

export interface LoadResult {
  readonly diskBytes: number
  readonly replicas: number
  readonly leaders: number
  readonly bytesInPerSecond: number
  readonly bytesOutPerSecond: number
  readonly directories: readonly { readonly path: string; readonly diskBytes: number }[]
}

export interface BalanceResult {
  readonly brokers: readonly {
    readonly id: number
    readonly rack: string | null
    readonly isOnline: boolean
    readonly before: LoadResult
    readonly after: LoadResult
  }[]
  readonly cost: ProposalCost
  readonly goals: readonly {
    readonly name: string
    readonly isHard: boolean
    readonly wasViolated: boolean
    readonly violation: string | null
  }[]
  readonly moves: readonly (Omit<Move, 'fromLeader' | 'reasons'> & {
    readonly reasons: readonly string[]
    readonly state: string
    readonly problem: string | null
  })[]
}

const load = (about: string): JsonShape<LoadResult> =>
  object(about, {
    diskBytes: number('', 1_073_741_824),
    replicas: number('', 18),
    leaders: number('', 6),
    bytesInPerSecond: number('estimated, from producers and leaders', 300_000),
    bytesOutPerSecond: number('estimated, to consumers and followers', 400_000),
    directories: list(
      '',
      object('', { path: string('', '/mnt/disk1'), diskBytes: number('', 1_073_741_824) }),
    ),
  })

export const balanceShape: JsonShape<BalanceResult> = object('', {
  brokers: list(
    '',
    object('', {
      id: number('', 1),
      rack: nullable(string('null if the broker has none', 'eu-1a')),
      isOnline: boolean('', true),
      before: load('the load now'),
      after: load('the load once all moves are done'),
    }),
  ),
  cost: object('', {
    replicaMoves: number('new replicas, which copy their data from another broker', 1),
    bytes: number('bytes to copy between brokers', 1_048_576),
    directoryMoves: number("moves between a broker's log directories", 0),
    directoryBytes: number('bytes to copy between log directories', 0),
    leaderMoves: number('partitions that change only their leader', 0),
  }),
  goals: list(
    'in order of priority',
    object('', {
      name: string('', 'DiskUsageDistributionGoal'),
      isHard: boolean('', false),
      wasViolated: boolean('before the moves', true),
      violation: nullable(
        string(
          'what is still wrong after the moves; null if the goal is met',
          'Broker 1 has too much data.',
        ),
      ),
    }),
  ),
  moves: list(
    '',
    object('', {
      topic: string('', 'orders'),
      partition: number('', 0),
      from: list('replicas before the move', number('', 3)),
      replicas: list('replicas after the move, with the leader first', number('', 4)),
      directories: list(
        "moves between a broker's log directories",
        object('', {
          brokerId: number('', 4),
          from: string('', '/mnt/disk1'),
          to: string('', '/mnt/disk2'),
        }),
      ),
      sizeBytes: number('size of one replica of the partition, in bytes', 1_048_576),
      reasons: list(
        'the goals or the operation that caused the move',
        string('', 'DiskUsageDistributionGoal'),
      ),
      state: string('planned (with --dry-run), done, skipped, cancelled or failed', 'done'),
      problem: nullable(
        string(
          'why the move is not done, or its leader has not changed; otherwise null',
          'Broker 4 is offline.',
        ),
      ),
    }),
  ),
})
