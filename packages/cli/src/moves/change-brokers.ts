/** Fills and empties brokers. */
import { formatCount, partitionNameOf } from '@samsa/base'
import { type ClusterModel, LoadMonitor, type Move, type Operation } from '@samsa/reassignment'
import { METADATA_LAG_MS_MAX, pollUntil } from '../admin/poll-until.ts'
import { CommandError } from '../frame/command-error.ts'
import { doneMoves, MoveRunner, type RunnerContext } from './move-runner.ts'
import { amountText, executionOptions } from './presentation.ts'
import { proposeOrThrow } from './propose.ts'
import { listInProgress, newReplicas, type PlannedReassignment } from './read-placement.ts'

export type BrokerChange = Extract<Operation, { kind: 'add-brokers' | 'remove-brokers' }>

/**
 * Plans and runs the moves, and resolves with those that are done or, in a dry run, planned. When emptying brokers,
 * plans again after each round, because topics may have been created in the meantime.
 */
export async function changeBrokers(
  context: RunnerContext,
  change: BrokerChange,
  { isDryRun, throttle }: { readonly isDryRun: boolean; readonly throttle: number | undefined },
): Promise<readonly Move[]> {
  const { admin, terminal, failures } = context
  const isEmptying = change.kind === 'remove-brokers'
  const job = {
    command: `samsa broker ${isEmptying ? 'empty' : 'fill'} ${change.brokerIds.join(' ')}`,
  }
  const options = executionOptions(throttle)
  const runner = await MoveRunner.open(context)
  const monitor = new LoadMonitor({ admin, clock: runner.clock })
  let moved = doneMoves(await runner.resumeSame(isDryRun ? undefined : job, options))
  const tried = new Set(moved.map(partitionNameOf))
  while (failures.count === 0) {
    let model!: ClusterModel
    await pollUntil(METADATA_LAG_MS_MAX, async () => {
      model = await monitor.model()
      // Validate the command's broker IDs only until the first replica has moved. An unregistered broker is known
      // only from replica lists, so once emptied it would be rejected as unknown.
      return tried.size === 0 ? checkBrokers(change, model) : undefined
    })
    const moves = planRound(model, await listInProgress(admin), change, tried, failures)
    if (isDryRun) return runner.check(moves, options)
    if (moves.length === 0) break
    terminal.printMessage(`Moving ${amountText(moves)}.`)
    for (const move of moves) tried.add(partitionNameOf(move))
    moved = moved.concat(doneMoves(await runner.run(job, moves, options)))
    if (!isEmptying) break
  }
  return moved
}

function checkBrokers({ kind, brokerIds }: BrokerChange, model: ClusterModel): string | undefined {
  const online = model.brokers.filter(({ isOnline }) => isOnline).map(({ id }) => id)
  const valid = kind === 'add-brokers' ? online : model.brokers.map(({ id }) => id)
  const invalid = brokerIds.find((id) => !valid.includes(id))
  if (invalid === undefined) return undefined
  const problem = kind === 'add-brokers' ? 'is offline' : 'does not exist'
  return `broker ${invalid} ${problem}. Online brokers: ${online.join(', ')}.`
}

/**
 * Plans the moves that are still needed, including the brokers' reassignments in progress. Skips partitions that were
 * already tried, because a lagging broker may still report their old replicas. Throws `CommandError` if too few
 * brokers would remain.
 */
export function planRound(
  model: ClusterModel,
  inProgress: readonly PlannedReassignment[],
  change: BrokerChange,
  tried: ReadonlySet<string>,
  failures: RunnerContext['failures'],
): readonly Move[] {
  const isEmptying = change.kind === 'remove-brokers'
  const brokerIds = change.brokerIds.filter((id) => model.brokers.some((it) => it.id === id))
  if (brokerIds.length === 0) return []
  const proposal = proposeOrThrow(model, {
    operation: { kind: change.kind, brokerIds },
    isBestEffort: true,
    movesOnlyRequired: isEmptying,
  })
  const partitions = new Map(model.partitions.map((it) => [partitionNameOf(it), it]))
  const [stranded, ...more] = proposal.stranded.map(partitionNameOf).filter((it) => !tried.has(it))
  if (stranded !== undefined) {
    throw new CommandError(
      `too few brokers would remain for partition ${stranded} (replication factor ${partitions.get(stranded)!.replicas.length})` +
        (more.length === 0 ? '' : `, and for ${formatCount(more.length, 'other partition')}`) +
        '. Start another broker first.',
    )
  }
  for (const name of proposal.leaderless.map(partitionNameOf)) {
    if (!tried.has(name))
      failures.add(
        `cannot reassign partition ${name}: it has no leader to copy from; see "samsa status".`,
      )
  }
  const adopted = inProgress.flatMap((move) => {
    const known = partitions.get(partitionNameOf(move))
    const isPart = (isEmptying ? move.from : newReplicas(move)).some((id) => brokerIds.includes(id))
    if (known === undefined || !isPart) return []
    const { leader: fromLeader, sizeBytes } = known
    return { ...move, fromLeader, sizeBytes, directories: [], reasons: [change.kind] }
  })
  const byName = new Map([...adopted, ...proposal.moves].map((it) => [partitionNameOf(it), it]))
  return [...byName].flatMap(([name, move]) => (tried.has(name) ? [] : [move]))
}
