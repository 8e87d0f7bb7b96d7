import { formatCount, formatSize, partitionNameOf, type TopicPartition } from '@samsa/base'
import type { Admin, ReplicaMove, PartitionAssignment } from '@samsa/client'
import { failedWith } from '@samsa/client/checks'
import type { Move } from '@samsa/reassignment'
import { choosePartitions } from '../admin/choose-partitions.ts'
import { confirmationOptions, confirmOrThrow } from '../admin/confirm.ts'
import { Failures } from '../admin/failures.ts'
import { parseNodeId } from '../admin/node-id.ts'
import { regexOption, resolveTopics } from '../admin/resolve-topics.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag, integer, optionalWords, text, valued, type ValuesOf } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { keepDocumented, list, number, object, string } from '../frame/shape.ts'
import { table } from '../frame/table.ts'
import type { Terminal } from '../frame/terminal.ts'
import { UsageError } from '../frame/usage-error.ts'
import { planDirectoryMoves, toDirectoryMoves } from '../moves/directory-moves.ts'
import { createJob, type Job } from '../moves/file-store.ts'
import {
  type MeasuredReassignment,
  measureReassignments,
  planTargets,
  requireOnline,
  toMoves,
} from '../moves/plan-targets.ts'
import {
  amountText,
  bytesToCopy,
  executionOptions,
  planText,
  THROTTLE_NOTE,
  throttleOption,
} from '../moves/presentation.ts'
import { type ClusterPlacement, onlineBrokerIds, readPlacement } from '../moves/read-placement.ts'
import { type PlanFile, readPlan } from '../moves/read-plan.ts'
import { partitionList } from '../records/partition-list.ts'

const reassignmentShape = object('', {
  topic: string('', 'orders'),
  partition: number('', 0),
  from: list('replicas before the reassignment', number('', 3)),
  replicas: list('replicas after the reassignment', number('', 4)),
  sizeBytes: number('size of one replica of the partition, in bytes', 1_048_576),
  copiedBytes: number('total size of the new replicas so far, in bytes', 524_288),
})
const json = object('', {
  partitions: list(
    'reassignments that finished, or were planned, listed or cancelled; this output can be passed to --from-file',
    reassignmentShape,
  ),
  directoryMoves: list(
    "moves between a broker's log directories that finished, or were planned",
    object('', {
      topic: string('', 'orders'),
      partition: number('', 0),
      brokerId: number('', 4),
      path: string('the target log directory', '/mnt/disk2/samsa'),
    }),
  ),
})

type Result = (typeof json)['example']

const section = 'Action (choose one)'
const actions = {
  brokers: valued(
    {
      section,
      value: 'IDS',
      about: 'spread the replicas over these brokers, such as 1,2,4',
      elsewhere: ['broker-list', 'to'],
    },
    parseBrokerIds,
  ),
  replicas: valued(
    {
      section,
      value: 'IDS',
      about: 'give each partition exactly these replicas, with the preferred leader first',
    },
    parseBrokerIds,
  ),
  'from-file': text({
    section,
    value: 'FILE',
    about: 'run the plan in a JSON file of kafka-reassign-partitions, or in the output of -o json',
    completes: 'file',
    elsewhere: ['reassignment-json-file'],
  }),
  list: flag({ section, about: 'show the reassignments in progress' }),
  cancel: flag({ section, about: 'cancel reassignments in progress' }),
}

const declared = {
  ...actions,
  all: flag({ about: 'select all topics, including internal ones' }),
  regex: regexOption,
  partition: partitionList({
    short: 'p',
    value: 'N',
    about: 'select only these partitions, such as 0 or 0,2',
  }),
  'replication-factor': integer(
    {
      value: 'N',
      about: 'the new number of replicas, on any brokers or on those of --brokers',
      without: 'unchanged',
    },
    1,
    32_767,
  ),
  throttle: throttleOption,
  ...confirmationOptions,
  ...outputOption,
  ...brokerOptions,
}

interface Context {
  readonly admin: Admin
  readonly terminal: Terminal
  readonly options: ValuesOf<typeof declared>
  readonly topics: readonly string[]
  readonly failures: Failures
}

export const partitionReassignCommand: Command = command({
  words: {
    topics: optionalWords('TOPIC', 'topic names', {
      option: { name: 'topic', short: 't' },
      completes: 'topic',
    }),
  },
  options: declared,
  notes: `Partitions stay available. On a terminal the command asks for confirmation if a partition would end up with fewer
replicas. It shows its progress until the reassignments finish. Ctrl-C cancels those in progress; run the same command
again to continue.

${THROTTLE_NOTE}

Moves between log directories (log_dirs in the file) run last. --list and --cancel do not affect them.`,
  examples: [
    { line: 'samsa partition reassign orders --brokers 1,2,4 --dry-run' },
    { line: 'samsa partition reassign orders --replication-factor 3' },
    { line: 'samsa partition reassign orders --partition 0 --replicas 4,1' },
    { line: 'samsa partition reassign --from-file plan.json --throttle 50000000' },
    { line: 'samsa partition reassign --list' },
    { line: 'samsa partition reassign orders --cancel' },
  ],
  json,

  async run({ words: { topics }, options, terminal }) {
    validateOptions(topics, options)
    const path = options['from-file']
    const file = path === undefined ? undefined : await readPlan(path)
    const failures = new Failures()
    const result = await withAdmin(terminal, options, async (admin): Promise<Result> => {
      const context = { admin, terminal, options, topics, failures }
      if (!options.list && !options.cancel) return reassign(context, file)
      return { partitions: await listOrCancel(context), directoryMoves: [] }
    })
    await show(terminal, options.output, json, result, () => resultText(result, options, failures))
    failures.throwAny()
    return ExitCode.done
  },
})

function parseBrokerIds(given: string, label: string): readonly number[] {
  const ids = given.split(',').map(parseNodeId)
  if (new Set(ids).size === ids.length) return ids
  throw new UsageError(`${label} expects each broker only once, got "${given}".`)
}

function validateOptions(topics: readonly string[], options: Context['options']): void {
  const names = Object.keys(actions) as (keyof typeof actions)[]
  const factor = options['replication-factor']
  const chosen = names.filter((name) => options[name] !== undefined && options[name] !== false)
  if (chosen.length > 1 || (chosen.length === 0 && factor === undefined)) {
    const listed = names.map((name) => `--${name}`).join(', ')
    throw new UsageError(`specify exactly one of ${listed}, or only --replication-factor.`)
  }
  const hasTopics = topics.length > 0
  if (options['from-file'] !== undefined) {
    if (hasTopics || options.all || options.partition.length > 0)
      throw new UsageError('--from-file cannot be used with topic names, --all or --partition.')
  } else if (options.all === hasTopics && (hasTopics || !options.list)) {
    throw new UsageError('specify either topic names or --all.')
  }
  if (factor !== undefined && chosen.length > 0 && factor > (options.brokers?.length ?? 0))
    throw new UsageError(`--replication-factor ${factor} needs --brokers with at least that many.`)
  if (options.throttle !== undefined && (options.list || options.cancel))
    throw new UsageError('--throttle cannot be used with --list or --cancel.')
}

/** Returns a test for the partitions that the topic names and `--partition` select. */
async function readSelection(context: Context): Promise<(it: TopicPartition) => boolean> {
  const { admin, options, topics, failures } = context
  const numbers = options.partition
  if (topics.length === 0)
    return ({ partition }) => numbers.length === 0 || numbers.includes(partition)
  const found = await resolveTopics(admin, topics, options.regex, failures)
  const names = new Set(choosePartitions(found, numbers, failures).map(partitionNameOf))
  return (it) => names.has(partitionNameOf(it))
}

async function chooseTargets(
  context: Context,
  placement: ClusterPlacement,
): Promise<readonly PartitionAssignment[]> {
  const { admin, options, failures } = context
  const { replicas, brokers: ids, 'replication-factor': factor } = options
  const selected = placement.assignments.filter(await readSelection(context))
  if (replicas !== undefined) return selected.map((it) => ({ ...it, replicas }))
  requireOnline(onlineBrokerIds(placement), ids ?? [], failures)
  failures.throwAny()
  const { resizeReplicas, spreadReplicas } = await import('../moves/spread-replicas.ts')
  if (ids === undefined) return resizeReplicas(admin, selected, factor!)
  const brokers = placement.brokers.filter(({ nodeId }) => ids.includes(nodeId))
  return spreadReplicas(selected, brokers, factor)
}

function jobOf({ topics, options }: Context, file: PlanFile | undefined): Job {
  const { all, regex, partition, brokers, replicas, 'replication-factor': factor } = options
  const request = [all, regex, partition, brokers, replicas, factor, file]
  return createJob(['samsa partition reassign', ...topics].join(' '), request)
}

async function reassign(context: Context, file: PlanFile | undefined): Promise<Result> {
  const { admin, terminal, options, failures } = context
  const { doneMoves, MoveRunner } = await import('../moves/move-runner.ts')
  const runner = await MoveRunner.open(context)
  const job = jobOf(context, file)
  const isManual = (file ?? options.brokers ?? options.replicas) !== undefined
  const limits = { ...executionOptions(options.throttle), isManual }
  const resumed = doneMoves(await runner.resumeSame(options['dry-run'] ? undefined : job, limits))
  if (failures.count > 0) return toResult(resumed)
  const placement = await readPlacement(admin)
  const targets = file?.assignments ?? (await chooseTargets(context, placement))
  const moves = planTargets(placement, targets, failures)
  const directoryMoves = await planDirectoryMoves(admin, file?.directories ?? [], failures)
  // Start nothing if any part of the plan is wrong, because a partial plan may overload some brokers.
  failures.throwAny()
  const planned = await measureReassignments(admin, placement, moves)
  const allowsReplicationFactorChange =
    options.brokers === undefined || options['replication-factor'] !== undefined
  const settings = { ...limits, allowsReplicationFactorChange }
  if (options['dry-run']) {
    const possible = new Set(
      (await runner.check(toMoves(placement, planned), settings)).map(partitionNameOf),
    )
    // Moves between log directories start from the new replicas, which a dry run does not create.
    if (directoryMoves.length > 0 && planned.length === 0)
      await runner.check(await toDirectoryMoves(admin, directoryMoves, targets, failures), limits)
    return { partitions: planned.filter((it) => possible.has(partitionNameOf(it))), directoryMoves }
  }
  await confirmFewerReplicas(context, planned)
  if (planned.length > 0) terminal.printMessage(`Moving ${amountText(planned)}.`)
  const results = await runner.run(job, toMoves(placement, planned), settings)
  const ended = [...resumed, ...doneMoves(results)]
  if (failures.count > 0 || directoryMoves.length === 0) return toResult(ended)
  terminal.printMessage(`Moving ${directoryAmountText(directoryMoves)}.`)
  const between = await toDirectoryMoves(admin, directoryMoves, targets, failures)
  return toResult([...ended, ...doneMoves(await runner.run(job, between, limits))])
}

function toResult(done: readonly Move[]): Result {
  return {
    partitions: done
      .filter(({ directories }) => directories.length === 0)
      .map((move) =>
        keepDocumented(reassignmentShape, { ...move, copiedBytes: bytesToCopy([move]) }),
      ),
    directoryMoves: done.flatMap(({ topic, partition, directories }) =>
      directories.map(({ brokerId, to }) => ({ topic, partition, brokerId, path: to })),
    ),
  }
}

async function confirmFewerReplicas(
  { terminal, options }: Context,
  moves: readonly MeasuredReassignment[],
): Promise<void> {
  const [first, ...others] = moves.filter(({ from, replicas }) => replicas.length < from.length)
  if (first === undefined) return
  const change = `${partitionNameOf(first)} from ${first.from.length} to ${first.replicas.length}`
  const rest =
    others.length > 0 ? `, and that of ${formatCount(others.length, 'more partition')}` : ''
  const question = `Lower the replication factor of ${change}${rest}? The removed replicas are deleted.`
  await confirmOrThrow(terminal, question, options.yes)
}

async function listOrCancel(context: Context): Promise<readonly MeasuredReassignment[]> {
  const { admin, terminal, options, failures } = context
  const isSelected = await readSelection(context)
  const { MoveRunner } = await import('../moves/move-runner.ts')
  await (await MoveRunner.open(context)).resumeSame(undefined, {})
  const placement = await readPlacement(admin)
  const moves = await measureReassignments(
    admin,
    placement,
    placement.inProgress.filter(isSelected),
  )
  if (moves.length === 0 && failures.count === 0)
    terminal.printMessage('No reassignments in progress.')
  if (moves.length === 0 || options.list || options['dry-run']) return moves
  const outcomes = await admin.alterPartitionReassignments(
    moves.map(({ topic, partition }) => ({ topic, partition, replicas: null })),
  )
  return moves.filter((move, index) => {
    const outcome = outcomes[index]!
    const what = `cannot cancel the reassignment of ${partitionNameOf(move)}`
    if (!failedWith('NO_REASSIGNMENT_IN_PROGRESS', outcome))
      return failures.take(what, outcome) !== undefined
    failures.add(`${what}: it has just ended (NO_REASSIGNMENT_IN_PROGRESS).`)
    return false
  })
}

function resultText(
  { partitions, directoryMoves }: Result,
  options: Context['options'],
  failures: Failures,
): string {
  const isDryRun = options['dry-run']
  if (options.list || options.cancel) {
    if (partitions.length === 0) return ''
    if (options.list) return progressTable(partitions)
    const amount = formatCount(partitions.length, 'reassignment')
    return isDryRun
      ? `${progressTable(partitions)}Would cancel ${amount}.\n`
      : `Cancelled ${amount}.\n`
  }
  const verb = isDryRun ? 'Would move' : 'Moved'
  const parts: string[] = []
  if (partitions.length > 0)
    parts.push(isDryRun ? planText(partitions) : '', `${verb} ${amountText(partitions)}.\n`)
  const removed = partitions.reduce(
    (sum, { from, replicas }) => sum + Math.max(from.length - replicas.length, 0),
    0,
  )
  if (removed > 0)
    parts.push(`${isDryRun ? 'Would remove' : 'Removed'} ${formatCount(removed, 'replica')}.\n`)
  if (directoryMoves.length > 0) {
    const rows = directoryMoves.map((it) => [partitionNameOf(it), it.brokerId, it.path])
    if (isDryRun) parts.push(table(['PARTITION', 'BROKER', 'DIRECTORY'], rows))
    parts.push(`${verb} ${directoryAmountText(directoryMoves)}.\n`)
  }
  return parts.length === 0 && failures.count === 0 ? 'Nothing to move.\n' : parts.join('')
}

function progressTable(moves: readonly MeasuredReassignment[]): string {
  return table(
    ['PARTITION', 'FROM', 'TO', 'COPIED'],
    moves.map((it) => [
      partitionNameOf(it),
      it.from.join(),
      it.replicas.join(),
      `${formatSize(it.copiedBytes)} of ${formatSize(bytesToCopy([it]))}`,
    ]),
  )
}

function directoryAmountText(moves: readonly ReplicaMove[]): string {
  return `${formatCount(moves.length, 'replica')} between log directories`
}
