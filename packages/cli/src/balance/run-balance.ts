/** Proposes an operation, shows it, asks for confirmation and runs it. */
import { formatCount, formatDuration, nearestName, partitionNameOf } from '@samsa/base'
import {
  type BrokerLoad,
  type ClusterModel,
  type ExecutionLimits,
  type GoalName,
  goalNames,
  LoadMonitor,
  type MoveResult,
  type Operation,
  parseGoalName,
  type Proposal,
} from '@samsa/reassignment'
import { confirmOnTerminal, isYes } from '../admin/confirm.ts'
import { Failures } from '../admin/failures.ts'
import { parseTopicPattern } from '../admin/resolve-topics.ts'
import { withAdmin } from '../admin/with-admin.ts'
import type { ConnectionArgs } from '../connection/broker-options.ts'
import { CommandError } from '../frame/command-error.ts'
import { lineColumns } from '../frame/help.ts'
import { show } from '../frame/output.ts'
import type { Terminal } from '../frame/terminal.ts'
import { UsageError } from '../frame/usage-error.ts'
import { createJob, isSameJob, type Job } from '../moves/file-store.ts'
import {
  describeKilled,
  describeRunning,
  doneMoves,
  MoveRunner,
  RECOVERY,
  type RunnerContext,
} from '../moves/move-runner.ts'
import { proposeOrThrow } from '../moves/propose.ts'
import { bytesInOf } from './load-tables.ts'
import { formatProposal } from './proposal-text.ts'
import { type BalanceResult, balanceShape, type LoadResult } from './result-shape.ts'

export interface BalanceArgs extends ConnectionArgs {
  readonly goals?: string | undefined
  readonly exclude?: readonly string[]
  readonly throttle?: number | undefined
  readonly concurrency?: number | undefined
  readonly moves: boolean
  readonly 'all-brokers': boolean
  readonly 'dry-run': boolean
  readonly yes: boolean
  readonly output: 'text' | 'json'
}

/** `command` names the run in the messages of other commands. */
export async function runBalance(
  terminal: Terminal,
  command: string,
  operation: Operation,
  args: BalanceArgs,
): Promise<void> {
  const goals = args.goals?.split(',').map(parseGoal)
  const patterns = (args.exclude ?? []).map(parseTopicPattern)
  const job = createJob(command, [operation, goals, args.exclude])
  const failures = new Failures()
  const isText = args.output === 'text'
  await withAdmin(terminal, args, async (admin) => {
    const context = { admin, terminal, failures }
    const runner = await MoveRunner.open(context)
    await recover(context, runner, job, args)
    const model = await new LoadMonitor({ admin, clock: runner.clock }).model()
    const excludedTopics = findExcluded(terminal, model, patterns)
    const proposal = proposeOrThrow(model, { operation, goals, excludedTopics })
    const text = formatProposal(model, operation, proposal, {
      lineWidth: lineColumns(terminal.columns ?? 80),
      showsAllBrokers: args['all-brokers'],
      showsMoves: args.moves,
      throttle: args.throttle,
    })
    if (isText) await terminal.print(text)
    const { moves, leaderless } = proposal
    let results: readonly MoveResult[] = []
    if (args['dry-run']) await runner.check(moves, limitsOf(args))
    else if (moves.length > 0) {
      if (!isText && !args.yes) terminal.printMessage(text.trimEnd())
      await confirm(terminal, `Move ${formatCount(moves.length, 'partition')}?`, args.yes)
      const startedAtMs = performance.now()
      results = await runner.run(job, moves, limitsOf(args))
      const elapsed = formatDuration(performance.now() - startedAtMs)
      if (isText) await terminal.print(`${formatMoved(results)} in ${elapsed}.\n`)
    }
    if (leaderless.length > 0) {
      failures.add(
        `cannot move ${formatCount(leaderless.length, 'partition')} without a leader, such as ${partitionNameOf(leaderless[0]!)}; see "samsa status".`,
      )
    }
    await show(terminal, args.output, balanceShape, toResult(model, proposal, results), () => '')
  })
  failures.throwAny()
}

export function formatMoved(results: readonly MoveResult[]): string {
  const done = doneMoves(results).length
  return `Moved ${done === results.length ? '' : `${done} of `}${formatCount(results.length, 'partition')}`
}

function limitsOf({ throttle, concurrency }: BalanceArgs): ExecutionLimits {
  return {
    throttleBytesPerSecond: throttle,
    concurrency: { replicaMovesPerBroker: concurrency, directoryMovesPerBroker: concurrency },
  }
}

function parseGoal(text: string): GoalName {
  const goal = parseGoalName(text) ?? parseGoalName(`${text}Goal`)
  if (goal !== undefined) return goal
  const near = nearestName(text, goalNames)
  const hint =
    near === undefined ? `The goals are ${goalNames.join(', ')}.` : `Did you mean ${near}?`
  throw new UsageError(`--goals: "${text}" is not a goal. ${hint}`)
}

function findExcluded(
  terminal: Terminal,
  model: ClusterModel,
  patterns: readonly RegExp[],
): ReadonlySet<string> {
  const topics = [...new Set(model.partitions.map(({ topic }) => topic))]
  const excluded = patterns.map((pattern) => topics.filter((topic) => pattern.test(topic)))
  if (excluded.some(({ length }) => length === 0))
    terminal.printMessage('warning: a pattern of --exclude matches no topic.')
  return new Set(excluded.flat())
}

/**
 * Ends the moves of killed commands first, because a proposal must start from a cluster at rest. `--yes` approves only
 * the same job: another one may move excluded topics, or delete replicas.
 */
async function recover(
  { terminal, failures }: RunnerContext,
  runner: MoveRunner,
  job: Job,
  args: BalanceArgs,
): Promise<void> {
  for (const found of await runner.findOthers()) {
    if (found.owner !== 'ended') {
      if (!args['dry-run']) throw new CommandError(describeRunning(found))
      terminal.printMessage(describeRunning(found))
      continue
    }
    const isApproved = args.yes && !args['dry-run'] && isSameJob(found.job, job)
    const asks = !args.yes && !args['dry-run']
    terminal.printMessage(`${describeKilled(found)}${isApproved ? ' Resuming it.' : ''}`)
    if (isApproved || (asks && isYes(await terminal.prompt('Resume it? [y/N] ')))) {
      terminal.printMessage(`${formatMoved(await runner.resume(found, limitsOf(args)))}.`)
      failures.throwAny()
      continue
    }
    terminal.printMessage(RECOVERY)
    if (!args['dry-run']) throw new CommandError('nothing was changed.')
  }
}

/** Unlike `confirmOrThrow`, fails without a terminal, because the command is also run just to see the load. */
async function confirm(terminal: Terminal, question: string, isConfirmed: boolean): Promise<void> {
  if (isConfirmed || (await confirmOnTerminal(terminal, question))) return
  throw new CommandError('nothing was changed. Use --yes to move the partitions.')
}

function toResult(
  model: ClusterModel,
  proposal: Proposal,
  results: readonly MoveResult[],
): BalanceResult {
  return {
    brokers: model.brokers.map(({ id, rack, isOnline }, index) => ({
      id,
      rack: rack ?? null,
      isOnline,
      before: toLoad(proposal.before[index]!),
      after: toLoad(proposal.after[index]!),
    })),
    cost: proposal.cost,
    goals: proposal.goals.map(({ goal, isHard, wasViolated, violation }) => ({
      name: goal,
      isHard,
      wasViolated,
      violation: violation ?? null,
    })),
    moves: proposal.moves.map(
      ({ topic, partition, from, replicas, directories, sizeBytes, reasons }, index) => ({
        topic,
        partition,
        from,
        replicas,
        directories,
        sizeBytes,
        reasons,
        state: results[index]?.state ?? 'planned',
        problem: results[index]?.reason ?? null,
      }),
    ),
  }
}

function toLoad(load: BrokerLoad): LoadResult {
  return {
    diskBytes: load.diskBytes,
    replicas: load.replicas,
    leaders: load.leaders,
    bytesInPerSecond: Math.round(bytesInOf(load)),
    bytesOutPerSecond: Math.round(load.bytesOutPerSecond),
    directories: load.directories.map(({ path, diskBytes }) => ({ path, diskBytes })),
  }
}
