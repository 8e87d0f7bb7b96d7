import { formatDuration } from '@samsa/base'
import type { Admin, RejectedError, TransactionFilter } from '@samsa/client'
import { measureOpenMs, openStates } from '../admin/transactions.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { duration } from '../frame/duration.ts'
import { integer, stateOption, text } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, nullable, number, object, string } from '../frame/shape.ts'
import { table } from '../frame/table.ts'
import { UsageError } from '../frame/usage-error.ts'

const json = list(
  'the transactional IDs, sorted',
  object('', {
    transactionalId: string('', 'billing-1'),
    state: string(
      'state of the latest transaction: Ongoing, CompleteCommit, CompleteAbort, …',
      'Ongoing',
    ),
    openMs: nullable(
      number('how long the transaction has been open; null if it is not open', 1500),
    ),
    producerId: number('', 4001),
    coordinator: number('node ID of the transaction coordinator', 1),
  }),
)

type Listed = (typeof json)['example'][number]

const knownStates = [...openStates, 'CompleteCommit', 'CompleteAbort', 'Empty', 'Dead']

export const transactionListCommand: Command = command({
  options: {
    state: stateOption(knownStates, 'list only transactions in this state'),
    'open-for': duration({
      value: 'TIME',
      about: 'list only transactions that have been open for longer than this',
      elsewhere: ['duration-filter'],
    }),
    'producer-id': integer(
      { value: 'N', about: 'list only the transactional ID that has this producer ID' },
      0,
    ),
    match: text({
      value: 'REGEX',
      about:
        'list only transactional IDs that fully match this regular expression, such as "billing-.*"',
      elsewhere: ['transactional-id-pattern', 'regex'],
    }),
    ...outputOption,
    ...brokerOptions,
  },
  examples: [
    {
      line: 'samsa transaction list --open-for 1m',
      about: 'find long-running transactions, which block read_committed consumers',
    },
  ],
  json,

  async run({ options, terminal }) {
    const { state, match: pattern, 'open-for': durationMs, 'producer-id': producerId } = options
    // With a duration filter and no state filter, ask only for open transactions. Brokers would otherwise list
    // completed ones too.
    const states = state.length === 0 && durationMs !== undefined ? openStates : state
    const producerIds = producerId === undefined ? [] : [producerId]
    const listed = await withAdmin(terminal, options, (admin) =>
      listTransactions(admin, { states, durationMs, pattern, producerIds }).catch(
        (error: unknown) => {
          if ((error as Partial<RejectedError>).errorName !== 'INVALID_REGULAR_EXPRESSION')
            throw error
          throw new UsageError(
            `--match expects a regular expression in RE2 syntax, got "${pattern}".`,
          )
        },
      ),
    )
    if (listed.length === 0) terminal.printMessage('No transactions found.')
    await show(terminal, options.output, json, listed, listText)
    return ExitCode.done
  },
})

async function listTransactions(
  admin: Admin,
  filter: TransactionFilter,
): Promise<readonly Listed[]> {
  const listed = await admin.listTransactions(filter)
  const open = listed.filter(({ state }) => openStates.includes(state))
  const described = await admin.describeTransactions(open.map((it) => it.transactionalId))
  return listed.map(({ transactionalId, state, producerId, coordinatorId }) => {
    const outcome = described.get(transactionalId)
    const latest = outcome?.ok === true ? outcome.value : undefined
    const openMs = latest === undefined ? null : measureOpenMs(latest)
    return { transactionalId, state, openMs, producerId, coordinator: coordinatorId }
  })
}

function listText(listed: readonly Listed[]): string {
  if (listed.length === 0) return ''
  return table(
    ['TRANSACTIONAL-ID', 'STATE', '>OPEN-FOR', 'PRODUCER-ID', 'COORDINATOR'],
    listed.map(({ transactionalId, state, openMs, producerId, coordinator }) => [
      transactionalId,
      state,
      openMs === null ? null : formatDuration(openMs),
      producerId,
      coordinator,
    ]),
  )
}
