import { formatDuration, partitionNameOf } from '@samsa/base'
import type { TransactionDescription } from '@samsa/client'
import { Failures } from '../admin/failures.ts'
import { measureOpenMs, resolveTransactions } from '../admin/transactions.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { words } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, nullable, number, object, string } from '../frame/shape.ts'
import { formatPairs } from '../frame/table.ts'

const json = list(
  'the transactional IDs, in command-line order',
  object('', {
    transactionalId: string('', 'billing-1'),
    state: string(
      'state of the latest transaction: Ongoing, CompleteCommit, CompleteAbort, …',
      'Ongoing',
    ),
    producerId: number('', 4001),
    producerEpoch: number('', 7),
    timeoutMs: number(
      'how long a transaction may stay open before the coordinator aborts it',
      60_000,
    ),
    startTimeMs: nullable(
      number(
        'when the latest transaction began, in milliseconds since 1970; null if none has',
        1_777_627_800_000,
      ),
    ),
    openMs: nullable(
      number('how long the transaction has been open; null if it is not open', 1500),
    ),
    partitions: list(
      'partitions of the open transaction that have no commit or abort marker yet',
      object('', { topic: string('', 'orders'), partition: number('', 0) }),
    ),
  }),
)

type Described = (typeof json)['example'][number]

export const transactionDescribeCommand: Command = command({
  words: {
    ids: words('ID', 'transactional IDs', {
      option: { name: 'transactional-id' },
      completes: 'transaction',
    }),
  },
  options: { ...outputOption, ...brokerOptions },
  json,

  async run({ words: { ids }, options, terminal }) {
    const failures = new Failures()
    const found = await withAdmin(terminal, options, (admin) =>
      resolveTransactions(admin, ids, failures),
    )
    await show(terminal, options.output, json, found.map(toDescribed), (all) =>
      all.map(transactionText).join('\n'),
    )
    failures.throwAny()
    return ExitCode.done
  },
})

function toDescribed(found: TransactionDescription): Described {
  const { startTimeMs, partitions, ...rest } = found
  return {
    ...rest,
    startTimeMs: startTimeMs < 0 ? null : startTimeMs,
    openMs: measureOpenMs(found),
    partitions,
  }
}

function transactionText(described: Described): string {
  const { state, openMs, startTimeMs } = described
  return formatPairs([
    ['transactional ID', described.transactionalId],
    ['state', openMs === null ? state : `${state}, open for ${formatDuration(openMs)}`],
    ['producer', `ID ${described.producerId}, epoch ${described.producerEpoch}`],
    ['started', startTimeMs === null ? '' : new Date(startTimeMs).toISOString()],
    ['timeout', formatDuration(described.timeoutMs)],
    ['partitions', described.partitions.map(partitionNameOf).join(', ')],
  ])
}
