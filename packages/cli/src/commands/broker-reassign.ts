import { confirmationOptions } from '../admin/confirm.ts'
import { Failures } from '../admin/failures.ts'
import { parseNodeId } from '../admin/node-id.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command, type CommandInput } from '../frame/command.ts'
import { type ValuesOf, words } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { keepDocumented, list, number, object, string } from '../frame/shape.ts'
import type { BrokerChange } from '../moves/change-brokers.ts'
import { amountText, planText, THROTTLE_NOTE, throttleOption } from '../moves/presentation.ts'

const reassignmentShape = object('', {
  topic: string('', 'orders'),
  partition: number('', 0),
  from: list('replicas before the reassignment', number('', 3)),
  replicas: list('replicas after the reassignment', number('', 4)),
  sizeBytes: number('size of one replica of the partition, in bytes', 1_048_576),
})
const json = list('partitions that were reassigned, or would be with --dry-run', reassignmentShape)

const reassignmentOptions = {
  throttle: throttleOption,
  'dry-run': confirmationOptions['dry-run'],
  ...outputOption,
  ...brokerOptions,
}

const NOTES = `Partitions stay available and keep their replication factor and rack distribution. The command does not ask for
confirmation. Ctrl-C cancels the reassignments in progress; run the same command again to continue.

${THROTTLE_NOTE}`

export const brokerFillCommand: Command = command({
  words: { ids: words('ID', 'IDs of the brokers that receive partitions') },
  options: reassignmentOptions,
  notes: NOTES,
  examples: [{ line: 'samsa broker fill 4 5 --throttle 50000000' }],
  json,
  run: (given) => run(given, { kind: 'add-brokers', brokerIds: given.words.ids.map(parseNodeId) }),
})

export const brokerEmptyCommand: Command = command({
  words: { ids: words('ID', 'IDs of the brokers to empty; they may be offline') },
  options: reassignmentOptions,
  notes: `${NOTES}

Only topics that this user may describe are reassigned. New topics may be placed on the broker until it is stopped.`,
  examples: [{ line: 'samsa broker empty 3 --dry-run' }, { line: 'samsa broker empty 3' }],
  json,
  run: (given) =>
    run(given, { kind: 'remove-brokers', brokerIds: given.words.ids.map(parseNodeId) }),
})

async function run(
  { options, terminal }: CommandInput<unknown, ValuesOf<typeof reassignmentOptions>>,
  change: BrokerChange,
): Promise<number> {
  const failures = new Failures()
  const isDryRun = options['dry-run']
  const moves = await withAdmin(terminal, options, async (admin) => {
    const { changeBrokers } = await import('../moves/change-brokers.ts')
    const limits = { isDryRun, throttle: options.throttle }
    const planned = await changeBrokers({ admin, terminal, failures }, change, limits)
    return planned.map((it) => keepDocumented(reassignmentShape, it))
  })
  await show(terminal, options.output, json, moves, () => {
    if (moves.length === 0) return failures.count === 0 ? 'Nothing to move.\n' : ''
    return isDryRun
      ? `${planText(moves)}Would move ${amountText(moves)}.\n`
      : `Moved ${amountText(moves)}.\n`
  })
  failures.throwAny()
  return ExitCode.done
}
