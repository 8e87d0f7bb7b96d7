import {
  formatCount,
  formatDuration,
  missingPartitionText,
  partitionNameOf,
  type TopicPartition,
} from '@samsa/base'
import type { TopicDescription } from '@samsa/client'
import { formatAbortCommand } from '@samsa/client/checks'
import { Failures, formatFailure } from '../admin/failures.ts'
import { resolveTopics } from '../admin/resolve-topics.ts'
import { hangingShape, type HangingTransaction, maxTimeoutOption } from '../admin/transactions.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { integer, texts } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { keepDocumented, list } from '../frame/shape.ts'
import { table } from '../frame/table.ts'
import { UsageError } from '../frame/usage-error.ts'

const json = list('the hanging transactions', hangingShape)

export const transactionFindHangingCommand: Command = command({
  options: {
    topic: texts({
      short: 't',
      value: 'TOPIC',
      about: 'search only this topic',
      completes: 'topic',
    }),
    partition: integer(
      { short: 'p', value: 'N', about: 'search only this partition of the topic' },
      0,
    ),
    ...maxTimeoutOption,
    ...outputOption,
    ...brokerOptions,
  },
  notes: `A hanging transaction is open in a partition although its coordinator does not track it, so it never times out. It
blocks read_committed consumers and compaction until you abort it. Exits with 1 if there is one.

With ACLs, the user needs Read on the topics, and Describe on all transactional IDs and on topic __transaction_state.
The user should also have Describe on the cluster. Otherwise, if an ACL hides a transactional ID from the user, that
ID's open transaction is wrongly reported as hanging.`,
  json,

  async run({ options, terminal }) {
    if (options.partition !== undefined && options.topic.length === 0) {
      throw new UsageError('--partition requires --topic.')
    }
    const failures = new Failures()
    const transactionMsMax = options['max-transaction-timeout']
    const { found, count } = await withAdmin(terminal, options, async (admin) => {
      const topics =
        options.topic.length === 0
          ? await admin.listTopics()
          : await resolveTopics(admin, options.topic, false, failures)
      const partitions = topics.flatMap((it) => selectPartitions(it, options.partition, failures))
      const result = await admin.findHangingTransactions(partitions, { transactionMsMax })
      return { found: result, count: partitions.length }
    })
    for (const it of found.failures) {
      failures.add(formatFailure(`cannot search ${partitionNameOf(it)}`, it.failure))
    }
    const hanging = found.hanging.map((it) => keepDocumented(hangingShape, it))
    await show(terminal, options.output, json, hanging, hangingText)
    if (hanging.length > 0) terminal.printMessage(adviceText(hanging, transactionMsMax))
    else if (failures.count === 0) {
      const age = transactionMsMax === 0 ? '' : ` older than ${formatDuration(transactionMsMax)}`
      terminal.printMessage(`No hanging transactions${age} in ${formatCount(count, 'partition')}.`)
    }
    failures.throwAny()
    return hanging.length === 0 ? ExitCode.done : ExitCode.failed
  },
})

function selectPartitions(
  { name: topic, partitions }: TopicDescription,
  only: number | undefined,
  failures: Failures,
): readonly TopicPartition[] {
  const selected = partitions.filter(({ partition }) => only === undefined || partition === only)
  if (only !== undefined && selected.length === 0) {
    failures.add(missingPartitionText(topic, partitions.length, only))
  }
  return selected.flatMap(({ partition, leaderId }) => {
    if (leaderId >= 0) return [{ topic, partition }]
    failures.add(
      `cannot search ${topic}-${partition}: it is offline. Run "samsa status" to see why.`,
    )
    return []
  })
}

function hangingText(hanging: readonly HangingTransaction[]): string {
  if (hanging.length === 0) return ''
  return table(
    ['TOPIC', 'PARTITION', 'START-OFFSET', 'PRODUCER-ID', 'EPOCH', '>AGE', 'TRANSACTIONAL-ID'],
    hanging.map((it) => [
      it.topic,
      it.partition,
      it.startOffset,
      it.producerId,
      it.producerEpoch,
      it.lastTimestamp < 0 ? null : formatDuration(Date.now() - it.lastTimestamp),
      it.transactionalId,
    ]),
  )
}

function adviceText(hanging: readonly HangingTransaction[], transactionMsMax: number): string {
  const age = formatDuration(transactionMsMax)
  const option =
    age === '15m' ? '' : ` --max-transaction-timeout ${transactionMsMax === 0 ? 0 : age}`
  const lines = hanging.map((it) => `  ${formatAbortCommand(it)}${option}`)
  return [`\nTo abort ${hanging.length === 1 ? 'it' : 'them'}, run:`, ...lines].join('\n')
}
