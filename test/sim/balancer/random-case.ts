import {
  type ClusterModel,
  defaultThresholds,
  type GoalName,
  goalNames,
  intraBrokerGoals,
  type ModelBroker,
  type ModelPartition,
  type Operation,
  type ProposalRequest,
  type Thresholds,
} from '@samsa/reassignment'
import { SeededRandom } from '@samsa/testkit/seeded-random'

export interface Case {
  readonly model: ClusterModel
  readonly request: ProposalRequest
}

class Dice {
  readonly #random: SeededRandom

  constructor(seed: number) {
    this.#random = new SeededRandom(seed)
  }

  between(least: number, most: number): number {
    return least + this.#random.integer(most - least + 1)
  }

  chance(probability: number): boolean {
    return this.#random.fraction() < probability
  }

  pick<T>(items: readonly T[]): T {
    return items[this.#random.integer(items.length)]!
  }

  exponential(mean: number): number {
    return Math.round(-mean * Math.log(1 - this.#random.fraction()))
  }

  shuffle<T>(items: readonly T[]): T[] {
    const keys = new Map(items.map((item) => [item, this.#random.fraction()]))
    return items.toSorted((one, other) => keys.get(one)! - keys.get(other)!)
  }
}

const kinds: readonly Operation['kind'][] = [
  'rebalance',
  'rebalance',
  'rebalance',
  'add-brokers',
  'add-brokers',
  'remove-brokers',
  'remove-brokers',
  'demote-brokers',
  'fix-offline-replicas',
  'rebalance-disks',
  'remove-disks',
  'change-replication-factor',
]

/** A cluster of 1 to 24 brokers, often with faults, and a request for it. */
export function randomCase(seed: number): Case {
  const dice = new Dice(seed)
  const kind = dice.pick(kinds)
  const bare = randomBrokers(dice, kind)
  const joining = kind === 'add-brokers' ? dice.between(1, Math.ceil(bare.length / 4)) : 0
  const partitions = randomPartitions(dice, bare.slice(0, bare.length - joining))
  const model = { brokers: withCapacities(dice, bare, partitions), partitions }
  const operation = randomOperation(dice, kind, model, joining)
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  const someBroker = (): number[] => (dice.chance(0.1) ? [dice.pick(bare).id] : [])
  const request = {
    operation,
    goals: dice.chance(0.5) ? undefined : randomGoals(dice, kind),
    thresholds: dice.chance(0.5) ? defaultThresholds : randomThresholds(dice, model, topics),
    excludedTopics: new Set(dice.chance(0.15) ? [dice.pick(topics)] : []),
    excludedForReplicas: someBroker(),
    excludedForLeadership: someBroker(),
    isBestEffort: dice.chance(0.2),
    movesOnlyRequired: dice.chance(0.15),
  }
  return { model, request }
}

function randomBrokers(dice: Dice, kind: Operation['kind']): ModelBroker[] {
  const fewest = kind === 'rebalance' ? 1 : 3
  const count = dice.chance(0.05) ? dice.between(10, 24) : dice.between(fewest, 9)
  const racks = dice.pick([0, 0, 1, 2, 3, 3, 4, count])
  const lacksRack = (index: number): boolean => racks === 0 || (count === 7 && index >= 5)
  const isFaulty = kind === 'fix-offline-replicas' || dice.chance(0.2)
  const isJbod = kind.endsWith('disks') || dice.chance(0.3)
  return Array.from({ length: count }, (_, index) => {
    const mayFail = isFaulty && (kind !== 'add-brokers' || index < count / 2)
    const isOnline = !(mayFail && dice.chance(0.12))
    const directories = Array.from({ length: isJbod ? dice.between(2, 3) : 1 }, (_, disk) => ({
      path: `/data/${disk}`,
      capacityBytes: Infinity,
      isOnline: !(mayFail && disk > 0 && dice.chance(0.12)),
      isCordoned: mayFail && dice.chance(0.1),
    }))
    return {
      id: 3 * index + 1,
      host: `broker-${index}`,
      rack: lacksRack(index) ? undefined : `rack-${index % racks}`,
      isOnline,
      directories: isOnline ? directories : [],
      cpuCores: Infinity,
      bytesInPerSecondMax: Infinity,
      bytesOutPerSecondMax: Infinity,
    }
  })
}

function randomPartitions(dice: Dice, brokers: readonly ModelBroker[]): ModelPartition[] {
  const emptyShare = dice.pick([0, 0, 0.5, 1])
  const hasTraffic = dice.chance(0.7)
  const troubleShare = dice.pick([0, 0, 0.1])
  const isSkewed = dice.chance(0.5)
  return Array.from({ length: dice.between(1, 6) }, (_, topic) => {
    const factor = Math.min(dice.pick([1, 2, 3, 3, 3, 4]), brokers.length)
    const scale = dice.chance(emptyShare) ? 0 : dice.pick([0.1, 1, 1, 3])
    return Array.from({ length: dice.between(1, 3 * brokers.length) }, (_, partition) => {
      const pool = isSkewed ? brokers.slice(0, dice.between(factor, brokers.length)) : brokers
      const hosts = dice.shuffle(pool).slice(0, factor)
      const disks = hosts.map(({ directories }) =>
        directories[0] ? dice.pick(directories) : undefined,
      )
      const replicas = hosts.map(({ id }) => id)
      const online = replicas.filter((_, index) => disks[index]?.isOnline)
      const isr = online.filter(() => !dice.chance(troubleShare))
      const leader = (isr.length > 0 && dice.chance(troubleShare) ? dice.pick(isr) : isr[0]) ?? -1
      const bytesIn = hasTraffic ? dice.exponential(scale * 1e5) : 0
      const bytesOut = hasTraffic ? dice.exponential(scale * 2e5) : 0
      return {
        topic: `topic-${topic}`,
        partition,
        replicas,
        directories: disks.map((disk) => disk?.path),
        leader,
        isr,
        offlineReplicas: replicas.filter((id) => !online.includes(id)),
        minIsr: 1,
        sizeBytes: dice.exponential(scale * 1e8),
        recordsInPerSecond: bytesIn / 100,
        bytesInPerSecond: bytesIn,
        bytesOutPerSecond: bytesOut,
        leaderCpu: (3 * bytesIn + bytesOut) * 1e-7,
        followerCpu: bytesIn * 1e-7,
      }
    })
  }).flat()
}

/** Capacities are unknown, ample, or so tight that the hard goals have to move replicas. */
function withCapacities(
  dice: Dice,
  brokers: readonly ModelBroker[],
  partitions: readonly ModelPartition[],
): ModelBroker[] {
  const capacity = (load: (one: ModelPartition, factor: number) => number): number => {
    const total = partitions.reduce((sum, one) => sum + load(one, one.replicas.length), 0)
    const headroom = dice.pick([Infinity, Infinity, 8, 4, 2.5, 1.8])
    return (total / brokers.length + 1) * headroom
  }
  const disk = capacity((one, factor) => factor * one.sizeBytes)
  const bytesIn = capacity((one, factor) => factor * one.bytesInPerSecond)
  const bytesOut = capacity(
    (one, factor) => one.bytesOutPerSecond + (factor - 1) * one.bytesInPerSecond,
  )
  const cpu = capacity((one, factor) => one.leaderCpu + (factor - 1) * one.followerCpu)
  const isMixed = dice.chance(0.2)
  return brokers.map((broker) => {
    const size = isMixed ? dice.pick([1, 1, 2]) : 1
    const capacityBytes = (size * disk) / broker.directories.length
    return {
      ...broker,
      directories: broker.directories.map((directory) => ({ ...directory, capacityBytes })),
      cpuCores: size * cpu,
      bytesInPerSecondMax: size * bytesIn,
      bytesOutPerSecondMax: size * bytesOut,
    }
  })
}

function randomOperation(
  dice: Dice,
  kind: Operation['kind'],
  { brokers, partitions }: ClusterModel,
  joining: number,
): Operation {
  const ids = brokers.map(({ id }) => id)
  const some = dice.shuffle(ids).slice(0, dice.between(1, Math.ceil(ids.length / 5)))
  const disks = brokers.flatMap(({ id, directories }) =>
    directories.map(({ path }) => ({ brokerId: id, path })),
  )
  const directories = dice.shuffle(disks).slice(0, dice.between(1, 2))
  if (kind === 'add-brokers') return { kind, brokerIds: ids.slice(-joining) }
  if (kind === 'remove-brokers') return { kind, brokerIds: some }
  if (kind === 'remove-disks') return { kind, directories }
  if (kind === 'demote-brokers') {
    return { kind, brokerIds: some, directories: dice.chance(0.3) ? directories : [] }
  }
  if (kind !== 'change-replication-factor') return { kind }
  const factor = dice.between(1, Math.min(4, ids.length))
  return { kind, topics: new Map([[dice.pick(partitions).topic, factor]]) }
}

function randomGoals(dice: Dice, kind: Operation['kind']): GoalName[] {
  const isWithin = kind.endsWith('disks')
  const goals = goalNames.filter(
    (goal) =>
      intraBrokerGoals.includes(goal) === isWithin &&
      dice.chance(goal === 'RackAwareGoal' ? 0.25 : 0.6),
  )
  return dice.chance(0.25) ? dice.shuffle(goals) : goals
}

function randomThresholds(dice: Dice, model: ClusterModel, topics: readonly string[]): Thresholds {
  const resources = (choices: readonly number[]) => ({
    disk: dice.pick(choices),
    bytesIn: dice.pick(choices),
    bytesOut: dice.pick(choices),
    cpu: dice.pick(choices),
  })
  const balance = [1, 1.02, 1.1, 1.3, 2.5]
  const mean = model.partitions.flatMap(({ replicas }) => replicas).length / model.brokers.length
  return {
    capacity: resources([0.7, 0.8, 1]),
    balance: {
      ...resources(balance),
      replicas: dice.pick(balance),
      leaders: dice.pick(balance),
      topicReplicas: dice.pick(balance),
      topicLeaders: dice.pick(balance),
    },
    lowUtilization: resources([0, 0, 0.3]),
    negligible: dice.chance(0.5) ? defaultThresholds.negligible : resources([0]),
    replicasPerBrokerMax: dice.chance(0.3) ? Math.ceil(mean * 1.4) : 10_000,
    topicReplicaGapMin: dice.between(0, 2),
    topicReplicaGapMax: dice.pick([2, 40]),
    topicsWithMinLeaders: new Set(dice.chance(0.3) ? [dice.pick(topics)] : []),
    topicLeadersPerBrokerMin: dice.pick([0, 0, 1]),
  }
}
