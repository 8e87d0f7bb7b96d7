import {
  type BrokerDirectory,
  type ClusterModel,
  type GoalName,
  type ModelBroker,
  type Operation,
  ProposalError,
} from '../model/index.ts'
import { intraBrokerGoals } from './goal-names.ts'

function movesWithinBrokers({ kind }: Operation): boolean {
  return kind === 'rebalance-disks' || kind === 'remove-disks'
}

/** Throws a `ProposalError` if the operation names something that the cluster lacks, or does not suit the goals. */
export function validateRequest(
  model: ClusterModel,
  operation: Operation,
  goals: readonly GoalName[],
): void {
  const isWithin = movesWithinBrokers(operation)
  const misfit = goals.find((goal) => intraBrokerGoals.includes(goal) !== isWithin)
  if (misfit !== undefined) {
    const between = isWithin ? 'brokers' : 'the log directories of a broker'
    throw new ProposalError(
      `${misfit} moves replicas between ${between}, which ${operation.kind} does not do. Leave the goal out.`,
    )
  }
  if ('brokerIds' in operation) {
    for (const id of operation.brokerIds) {
      const broker = findBroker(model, id)
      if (operation.kind === 'add-brokers') validateJoining(broker)
    }
  }
  if ('directories' in operation) {
    for (const directory of operation.directories ?? []) validateDirectory(model, directory)
  }
  if (operation.kind === 'change-replication-factor') validateFactors(model, operation.topics)
}

function findBroker(model: ClusterModel, id: number): ModelBroker {
  const broker = model.brokers.find((one) => one.id === id)
  if (broker !== undefined) return broker
  const ids = model.brokers.map((one) => one.id).join(', ')
  throw new ProposalError(`Broker ${id} does not exist. The cluster has the brokers ${ids}.`)
}

function validateJoining({ id, isOnline, directories }: ModelBroker): void {
  if (!isOnline) {
    throw new ProposalError(`Broker ${id} is offline and cannot take replicas. Start it first.`)
  }
  if (directories.length > 0 && directories.every((one) => one.isCordoned || !one.isOnline)) {
    throw new ProposalError(
      `All log directories of broker ${id} are cordoned or offline, so it cannot take replicas. Uncordon or repair one.`,
    )
  }
}

function validateDirectory(model: ClusterModel, { brokerId, path }: BrokerDirectory): void {
  const { isOnline, directories } = findBroker(model, brokerId)
  if (!isOnline || directories.length === 0) {
    throw new ProposalError(
      `The log directories of broker ${brokerId} are unknown. Try again when the broker is online.`,
    )
  }
  if (directories.some((one) => one.path === path)) return
  const paths = directories.map((one) => one.path).join(', ')
  throw new ProposalError(`Broker ${brokerId} has no log directory ${path}. It has ${paths}.`)
}

function validateFactors(model: ClusterModel, factors: ReadonlyMap<string, number>): void {
  const topics = new Set(model.partitions.map(({ topic }) => topic))
  for (const [topic, factor] of factors) {
    if (!topics.has(topic))
      throw new ProposalError(`Topic ${topic} does not exist. Check its name.`)
    if (Number.isInteger(factor) && factor >= 1 && factor <= model.brokers.length) continue
    throw new ProposalError(
      `Topic ${topic} cannot have the replication factor ${factor}. ` +
        `Use a number from 1 to ${model.brokers.length}, which is the number of brokers.`,
    )
  }
}
