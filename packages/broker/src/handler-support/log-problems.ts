import {
  formatOffsetRange,
  type LogDirectory,
  LOST_RECORDS_FILE,
  type PartitionLog,
} from '@samsa/log'
import type { NodeContext } from '../handlers/services.ts'
import { CLUSTER } from '../security/authorizer.ts'

const RANGES_NAMED_MAX = 20
const PROBLEMS_MAX = 200

/** Describes what is wrong with the logs in one log directory, for `samsa status`. */
export async function describeLogProblems(
  directory: LogDirectory,
  context: NodeContext,
): Promise<readonly string[]> {
  const { groups, logs, shareCoordinator, transactions } = context.services
  const { absolutePath, meta, path } = directory
  const problems: string[] = []
  const lost = await logs.lostRecords.list(path)
  if (lost.length > 0) {
    const named = lost
      .slice(0, RANGES_NAMED_MAX)
      .map((it) => `${formatOffsetRange(it)} of ${it.partition}`)
    if (lost.length > named.length) named.push(`and ${lost.length - named.length} more ranges`)
    problems.push(
      `records are lost: ${named.join(', ')}. Restore them as docs/damaged-files.md describes, or accept the loss; ` +
        `then delete ${absolutePath}/${LOST_RECORDS_FILE} to clear this problem. That accepts all of these losses: producers ` +
        'can then retry lost records, and a follower that kept them has them twice. Stop retrying producers first',
    )
  }
  const shareFailures = shareCoordinator.loadFailures()
  const failures = new Map([
    ...groups.loadFailures(),
    ...transactions.loadFailures(),
    ...shareFailures,
  ])
  for (const log of logs.all()) {
    if (log.directoryId !== meta.directoryId) continue
    const failure = failures.get(log.name)
    if (failure !== undefined) {
      // The cause can name groups and transactional IDs, which the right to describe the cluster does not reveal.
      const cause = context.may('alter', CLUSTER)
        ? failure.replace(/\.$/, '')
        : "see the broker's log"
      const served = shareFailures.has(log.name)
        ? 'share partitions'
        : 'groups or transactional IDs'
      problems.push(
        `coordinator partition ${log.name} cannot be loaded, so none of its ${served} is served: ${cause}`,
      )
    }
    problems.push(...describeDamage(log, absolutePath))
    // A follower whose loss is pending copies the partition again by itself.
    if (log.gapsWithRetries.length > 0 && logs.lostRecords.pending(log.name).length === 0)
      problems.push(...describeRejections(log))
  }
  if (problems.length <= PROBLEMS_MAX) return problems
  return [
    ...problems.slice(0, PROBLEMS_MAX),
    `${problems.length - PROBLEMS_MAX} more problems in ${absolutePath}`,
  ]
}

function* describeRejections({ gapsWithRetries, name }: PartitionLog): Generator<string> {
  for (const gap of gapsWithRetries) {
    const rejected = gap.lacksSequences
      ? 'idempotent producers that have no later batch'
      : 'retries of lost batches'
    yield (
      `${name} rejects ${rejected} while this broker leads it, because they could repeat the lost ` +
      `${formatOffsetRange(gap)}. Followers that lack those offsets cannot catch up. If "samsa dump" finds all of ` +
      'them in another replica, wait until it is in the ISR, replace this one as docs/repairing-log-files.md ' +
      `describes, and then delete ${LOST_RECORDS_FILE}. Otherwise accept the loss`
    )
  }
}

function* describeDamage(log: PartitionLog, directory: string): Generator<string> {
  const { name } = log
  const advice = (): string =>
    'If another broker has an intact replica, replace this one as docs/repairing-log-files.md describes. Otherwise ' +
    `stop the broker and run "samsa log repair ${directory} --partition ${name}"`
  const [batch] = log.corruptBatches
  if (batch !== undefined)
    yield `${name} has a corrupt batch at offset ${batch.offset}. ${advice()}`
  for (const gap of log.gapsWithAborts) {
    yield (
      `${name} cannot be copied to a new replica or log directory, because an aborted transaction began in the lost ` +
      `${formatOffsetRange(gap)}. Either accept the loss and lower local.retention.bytes, with copying enabled, until ` +
      `the local log starts after those offsets, or stop the broker and run "samsa log repair ${directory} --partition ${name}"`
    )
  }
  for (const gap of log.gapsWithSequences) {
    if (log.tier.uncheckedGaps.includes(gap)) continue
    yield (
      `${name} cannot be copied to a new replica, because a producer may retry a batch in the lost ` +
      `${formatOffsetRange(gap)}. Lower local.retention.bytes until those offsets are read from remote storage`
    )
  }
  for (const gap of log.undecidedGaps) {
    // Remote storage is still being checked for such a gap, and that task reports its own failures.
    if (gap.isUnsynced === true) continue
    // A gap without producers may hide the start of aborted transactions, rather than a marker.
    if (gap.producerIds.length === 0) {
      yield (
        `read_committed consumers of ${name} stop at offset ${gap.stableOffset}, because aborted transactions may ` +
        `have begun in the lost ${formatOffsetRange(gap)}, and the producer snapshot after them is lost too. Copying ` +
        'and local retention stop there. Restore the partition from another replica or a backup. Otherwise, either ' +
        'stop the broker and move the partition directory away, which keeps only the records in remote storage, or ' +
        `delete the records before offset ${gap.to}`
      )
      continue
    }
    yield (
      `read_committed consumers of ${name} stop at offset ${gap.stableOffset}, because the marker of the ` +
      `transaction that begins there may be in the lost ${formatOffsetRange(gap)}. ` +
      `Followers that lack those offsets cannot catch up. ${advice()}`
    )
  }
}
