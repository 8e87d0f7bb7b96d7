/** The options, help and output that all commands that reassign partitions share. */
import { formatCount, formatSize, partitionNameOf } from '@samsa/base'
import type { ExecutionOptions } from '@samsa/reassignment'
import { integer, type Option } from '../frame/option.ts'
import { table } from '../frame/table.ts'
import { newReplicas, type PlannedReassignment } from './read-placement.ts'

export interface SizedReassignment extends PlannedReassignment {
  /** Size of one replica when the reassignment was planned. */
  readonly sizeBytes: number
}

export const bytesToCopy = (moves: readonly SizedReassignment[]): number =>
  moves.reduce((sum, move) => sum + move.sizeBytes * newReplicas(move).length, 0)

/**
 * The executor's options for the commands that take no `--concurrency`. Reassignments are limited because each one adds
 * temporary replicas, and because Ctrl-C discards the data that unfinished ones have copied.
 */
export function executionOptions(throttle: number | undefined): ExecutionOptions {
  return {
    concurrency: { replicaMovesPerBroker: 100, replicaMovesPerCluster: 100 },
    throttleBytesPerSecond: throttle ?? null,
    redirects: true,
  }
}

export const throttleOption: Option<number | undefined> = integer(
  {
    value: 'BYTES',
    about: 'limit the reassignment traffic that each broker sends or receives, in bytes per second',
    without: 'no limit',
  },
  1,
)

export const THROTTLE_NOTE = `--throttle sets replication throttles for the cluster and the topics, and restores their earlier values at the end. If the
command is killed or its terminal is closed, the throttles stay until you run it again, or run "samsa balance cancel".`

export function amountText(moves: readonly SizedReassignment[]): string {
  return `${formatCount(moves.length, 'partition')}, ${formatSize(bytesToCopy(moves))}`
}

export function planText(moves: readonly SizedReassignment[]): string {
  return table(
    ['PARTITION', 'FROM', 'TO', 'SIZE'],
    moves.map((it) => [
      partitionNameOf(it),
      it.from.join(),
      it.replicas.join(),
      formatSize(it.sizeBytes),
    ]),
  )
}
