import {
  escapeUnprintable,
  formatCount,
  formatDuration,
  missingPartitionText,
  partitionNameOf,
  type TopicPartition,
} from '@samsa/base'
import type { Admin, OpenTransaction, TransactionDescription } from '@samsa/client'
import { confirmationOptions, confirmOrThrow } from '../admin/confirm.ts'
import { Failures, formatFailure } from '../admin/failures.ts'
import { resolveTopics } from '../admin/resolve-topics.ts'
import { formatFenceCommand, maxTimeoutOption, resolveTransactions } from '../admin/transactions.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { CommandError } from '../frame/command-error.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { integer, optionalWord, text } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { boolean, list, nullable, number, object, string } from '../frame/shape.ts'
import { UsageError } from '../frame/usage-error.ts'

const json = object('the transaction that was aborted, or would be with --dry-run', {
  transactionalId: nullable(
    string("the producer's transactional ID; null if no coordinator knows it", 'billing-1'),
  ),
  producerId: number('', 4001),
  isFenced: boolean(
    'true if the coordinator aborted the transaction and fenced its producer; false for a hanging transaction',
    true,
  ),
  partitions: list('', object('', { topic: string('', 'orders'), partition: number('', 0) })),
})

type Aborted = (typeof json)['example']

/** Asks for confirmation and rejects if the user declines. Undefined for a dry run. */
type Confirm = ((question: string) => Promise<void>) | undefined

interface HangingTarget extends TopicPartition {
  readonly startOffset: number
  readonly transactionMsMax: number
}

const section = 'Hanging transaction'
const NAMES_MAX = 5

export const transactionAbortCommand: Command = command({
  words: {
    id: optionalWord('ID', 'the transactional ID', {
      option: { name: 'transactional-id' },
      completes: 'transaction',
    }),
  },
  options: {
    ...confirmationOptions,
    ...outputOption,
    topic: text({
      section,
      short: 't',
      value: 'TOPIC',
      about: 'topic of the hanging transaction',
      completes: 'topic',
    }),
    partition: integer(
      { section, short: 'p', value: 'N', about: 'partition of the hanging transaction' },
      0,
    ),
    'start-offset': integer(
      { section, value: 'N', about: "offset of the hanging transaction's first record" },
      0,
    ),
    'max-transaction-timeout': { ...maxTimeoutOption['max-transaction-timeout'], section },
    ...brokerOptions,
  },
  notes: `With a transactional ID, the coordinator aborts the open transaction in all its partitions and fences the producer,
which must then be restarted. A commit that reaches the coordinator first still succeeds.

With --topic, --partition and --start-offset, the command writes an abort marker to that partition only. It refuses
if a coordinator still tracks the transaction, because the transaction could still commit in its other partitions.
With ACLs, the user needs Alter on the cluster, besides the ACLs for "samsa transaction find-hanging".

On a terminal the command asks for confirmation.`,
  examples: [
    { line: 'samsa transaction abort billing-1' },
    {
      line: 'samsa transaction abort --topic orders --partition 0 --start-offset 1200',
      about: 'abort a hanging transaction',
    },
  ],
  json,

  async run({ words: { id }, options, terminal }) {
    const { topic, partition, 'start-offset': startOffset, 'dry-run': isDryRun } = options
    const transactionMsMax = options['max-transaction-timeout']
    const isComplete = topic !== undefined && partition !== undefined && startOffset !== undefined
    const isAbsent = (topic ?? partition ?? startOffset) === undefined
    const target = isComplete ? { topic, partition, startOffset, transactionMsMax } : undefined
    if (id === undefined ? !isComplete : !isAbsent) {
      throw new UsageError(
        'give either a transactional ID, or --topic, --partition and --start-offset as "samsa transaction find-hanging" prints them.',
      )
    }
    const confirm: Confirm = isDryRun
      ? undefined
      : (question) => confirmOrThrow(terminal, question, options.yes)
    const aborted = await withAdmin(terminal, options, (admin) =>
      target === undefined ? abortById(admin, id!, confirm) : abortHanging(admin, target, confirm),
    )
    await show(terminal, options.output, json, aborted, () =>
      isDryRun
        ? `Would abort ${abortedText(aborted, 'fence')}.\n`
        : `Aborted ${abortedText(aborted, 'fenced')}.\n`,
    )
    return ExitCode.done
  },
})

function abortedText(aborted: Aborted, verb: 'fence' | 'fenced'): string {
  const { transactionalId, producerId, isFenced, partitions } = aborted
  const where =
    partitions.length === 0 || partitions.length > NAMES_MAX
      ? formatCount(partitions.length, 'partition')
      : partitions.map(partitionNameOf).join(', ')
  if (!isFenced) return `the hanging transaction of producer ${producerId} in ${where}`
  return `the transaction of ${escapeUnprintable(transactionalId ?? '')} in ${where} and ${verb} its producer`
}

async function abortById(admin: Admin, id: string, confirm: Confirm): Promise<Aborted> {
  const { producerId, partitions, startTimeMs, timeoutMs } = await describeOngoing(admin, id)
  const aborted = { transactionalId: id, producerId, isFenced: true, partitions }
  if (confirm === undefined) return aborted
  await confirm(`Abort ${abortedText(aborted, 'fence')}?`)
  const name = escapeUnprintable(id)
  // Check that the same transaction is still open. The user may have taken long to confirm, and fencing the producer
  // would abort any newer transaction instead.
  if ((await describeOngoing(admin, id)).startTimeMs !== startTimeMs) {
    throw new CommandError(
      `the transaction of ${name} has ended, and its producer has begun another. Nothing was changed.`,
    )
  }
  const outcome = (await admin.fenceProducers([id], { transactionTimeoutMs: timeoutMs })).get(id)!
  if (outcome.ok) return aborted
  throw new CommandError(formatFailure(`cannot abort the transaction of ${name}`, outcome.failure))
}

async function describeOngoing(admin: Admin, id: string): Promise<TransactionDescription> {
  const failures = new Failures()
  const [found] = await resolveTransactions(admin, [id], failures)
  failures.throwAny()
  const { state } = found!
  if (state === 'Ongoing') return found!
  const name = escapeUnprintable(id)
  if (!state.startsWith('Prepare')) {
    throw new CommandError(
      `${name} has no open transaction: its state is ${state}. If consumers are still blocked, run "samsa transaction find-hanging".`,
    )
  }
  const ending = state === 'PrepareCommit' ? 'committed, so it cannot be aborted' : 'aborted'
  throw new CommandError(
    `the transaction of ${name} is already being ${ending}. If it stays in state ${state}, run "samsa status" to look for offline partitions.`,
  )
}

async function abortHanging(
  admin: Admin,
  target: HangingTarget,
  confirm: Confirm,
): Promise<Aborted> {
  const { topic, partition } = target
  const failures = new Failures()
  const [described] = await resolveTopics(admin, [topic], false, failures)
  failures.throwAny()
  const count = described!.partitions.length
  if (partition >= count) throw new CommandError(missingPartitionText(topic, count, partition))
  const { transactionalId, producerId } = await describeHanging(admin, target)
  const aborted = {
    transactionalId,
    producerId,
    isFenced: false,
    partitions: [{ topic, partition }],
  }
  if (confirm === undefined) return aborted
  await confirm(`Abort ${abortedText(aborted, 'fence')}?`)
  // Check again that the transaction is hanging. While the user was confirming, the producer may have added the
  // partition to a new transaction.
  await admin.abortTransaction(await describeHanging(admin, target))
  return aborted
}

/** Finds the transaction that starts at the offset. Throws `CommandError` unless it is hanging. */
async function describeHanging(admin: Admin, target: HangingTarget): Promise<OpenTransaction> {
  const { startOffset, transactionMsMax } = target
  const open = await admin.describeOpenTransactions(target)
  const found = open.find((it) => it.startOffset === startOffset)
  const where = `at offset ${startOffset} of ${partitionNameOf(target)}`
  if (found === undefined) {
    const offsets = open.map((it) => it.startOffset).join(', ')
    const others =
      open.length === 0
        ? 'The partition has no open transactions'
        : `Open transactions start at ${offsets}`
    throw new CommandError(`no open transaction starts ${where}. ${others}.`)
  }
  if (!found.isHanging) {
    throw new CommandError(
      `the transaction ${where} is not hanging: its coordinator still tracks it, and aborts it if it times out. ` +
        `To abort it now in all its partitions, run "${formatFenceCommand(found.transactionalId!)}".`,
    )
  }
  const ageMs = Date.now() - found.lastTimestamp
  if (ageMs < 0 || ageMs >= transactionMsMax) return found
  throw new CommandError(
    `no coordinator tracks the transaction ${where}, but its last record is only ${formatDuration(ageMs)} old. ` +
      'To abort it anyway, add --max-transaction-timeout 0.',
  )
}
