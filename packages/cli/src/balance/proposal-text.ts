/** Explains a proposal to people. */
import { formatCount, formatDuration, formatSize, partitionNameOf } from '@samsa/base'
import {
  type ClusterModel,
  describeGoal,
  type GoalName,
  type Move,
  type Operation,
  parseGoalName,
  type Proposal,
  type ProposalCost,
} from '@samsa/reassignment'
import { wrapText } from '../frame/help.ts'
import { table } from '../frame/table.ts'
import { newReplicas } from '../moves/read-placement.ts'
import { formatBrokerTables, formatDirectoryTable, type TableOptions } from './load-tables.ts'

export interface TextOptions extends TableOptions {
  readonly showsMoves: boolean
  readonly throttle: number | undefined
}

/** Why an operation moves a replica, and what to say if it moves none. */
const operationWords: Readonly<Record<Operation['kind'], readonly [string, string]>> = {
  rebalance: ['balance', 'The cluster is balanced.'],
  'add-brokers': ['new broker', 'Nothing to move.'],
  'remove-brokers': ['emptied broker', 'Nothing to move.'],
  'demote-brokers': ['demoted broker', 'Nothing to move.'],
  'fix-offline-replicas': ['offline replica', 'No offline replica to replace.'],
  'rebalance-disks': ['even log directories', 'The log directories are balanced.'],
  'remove-disks': ['emptied log directory', 'Nothing to move.'],
  'change-replication-factor': ['replication factor', 'Nothing to move.'],
}

export function formatProposal(
  model: ClusterModel,
  operation: Operation,
  proposal: Proposal,
  options: TextOptions,
): string {
  const { kind } = operation
  const { moves, goals } = proposal
  const wrap = (text: string): string =>
    wrapText(text, options.lineWidth - 2)
      .map((line, index) => `${index === 0 ? '' : '  '}${line}\n`)
      .join('')
  const isOfDisks = kind === 'rebalance-disks' || kind === 'remove-disks'
  const bars = isOfDisks
    ? formatDirectoryTable(proposal, options)
    : formatBrokerTables(model, proposal, options)
  const fixed = goals.filter((it) => it.wasViolated && it.violation === undefined)
  // An operation that finds nothing to do has not tried to meet the goals.
  const hasTried = moves.length > 0 || kind === 'rebalance' || kind === 'rebalance-disks'
  const unmet = goals.filter((it) => hasTried && it.violation !== undefined)
  const lines = [
    fixed.length === 0
      ? ''
      : wrap(`The moves achieve: ${fixed.map(({ goal }) => describeGoal(goal)).join(', ')}.`),
    unmet.length === 0 ? '' : `Goals that ${moves.length === 0 ? 'are' : 'remain'} unmet:\n`,
    ...unmet.map(({ goal, violation }) => wrap(`- ${describeGoal(goal)}: ${violation}`)),
  ]
  if (moves.length > 0) lines.push(wrap(`Cost: ${formatCost(proposal, options.throttle)}.`))
  else lines.push(unmet.length === 0 ? `${operationWords[kind][1]}\n` : 'No move would help.\n')
  const isStuck = proposal.after.some((it, at) => it.replicas > 0 && !model.brokers[at]!.isOnline)
  if (isStuck && kind === 'rebalance')
    lines.push('Replicas on offline brokers stay there. --replace-offline moves them.\n')
  const demoted = operation.kind === 'demote-brokers' ? operation.brokerIds : []
  for (const { id, leaders } of proposal.after) {
    if (leaders > 0 && demoted.includes(id))
      lines.push(
        wrap(
          `Broker ${id} stays the leader of ${formatCount(leaders, 'partition')}, because no other in-sync replica can take over.`,
        ),
      )
  }
  const listed = options.showsMoves && moves.length > 0 ? `${formatMoves(moves, isOfDisks)}\n` : ''
  return `${bars}\n${listed}${lines.join('')}`
}

function formatCost({ cost, moves }: Proposal, throttle: number | undefined): string {
  const text = describeCost(cost)
  if (throttle === undefined || cost.bytes + cost.directoryBytes === 0) return text
  const received = new Map<number, number>()
  for (const move of moves) {
    for (const id of [...newReplicas(move), ...move.directories.map((it) => it.brokerId)])
      received.set(id, (received.get(id) ?? 0) + move.sizeBytes)
  }
  const durationMs = (Math.max(...received.values()) / throttle) * 1000
  return `${text}; at least ${formatDuration(Math.max(durationMs, 1000))} at ${formatSize(throttle)}/s`
}

function describeCost(cost: ProposalCost): string {
  const parts = [
    cost.replicaMoves > 0 &&
      `copy ${formatCount(cost.replicaMoves, 'replica')} (${formatSize(cost.bytes)})`,
    cost.directoryMoves > 0 &&
      `move ${formatCount(cost.directoryMoves, 'replica')} (${formatSize(cost.directoryBytes)}) between log directories`,
    cost.leaderMoves > 0 && `change ${formatCount(cost.leaderMoves, 'leader')}`,
  ]
  return parts.filter((part) => part !== false).join(', ') || 'no data is copied'
}

function formatMoves(moves: readonly Move[], isOfDisks: boolean): string {
  const why = ({ reasons: [first] }: Move): string =>
    first === undefined ? '' : describeReason(first)
  if (isOfDisks) {
    const rows = moves.flatMap((move) =>
      move.directories.map(({ brokerId, to }) => [
        partitionNameOf(move),
        brokerId,
        to,
        formatSize(move.sizeBytes),
        why(move),
      ]),
    )
    return table(['PARTITION', 'BROKER', 'TO', '>COPIES', 'GOAL'], rows)
  }
  const rows = moves.map((move) => {
    const copies = newReplicas(move).length
    const from =
      move.from.join() === move.replicas.join() ? `leader ${move.fromLeader}` : move.from.join()
    return [
      partitionNameOf(move),
      from,
      move.replicas.join(),
      copies === 0 ? null : formatSize(copies * move.sizeBytes),
      why(move),
    ]
  })
  return table(['PARTITION', 'FROM', 'TO', '>COPIES', 'GOAL'], rows)
}

function describeReason(reason: GoalName | Operation['kind']): string {
  const goal = parseGoalName(reason)
  return goal === undefined ? operationWords[reason as Operation['kind']][0] : describeGoal(goal)
}
