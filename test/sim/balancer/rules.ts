/**
 * A second definition of each balancing goal, computed from a plain model by counting. This file shares no code with
 * the planner.
 */
import type {
  ClusterModel,
  GoalName,
  ModelBroker,
  ModelPartition,
  ProposalRequest,
  Resource,
  Thresholds,
} from '@samsa/reassignment'

/** A goal's penalties in a cluster: one for each broker, topic on a broker, or partition. */
export type Rule = (cluster: ClusterModel) => number[]

type Load = (partition: ModelPartition, isLeader: boolean) => number

const sent = (one: ModelPartition): number =>
  one.bytesOutPerSecond + (one.replicas.length - 1) * one.bytesInPerSecond

type LoadName = Resource | 'replicas' | 'leaders' | 'potential' | 'produced'

export const loads: Readonly<Record<LoadName, Load>> = {
  replicas: () => 1,
  leaders: (_, isLeader) => (isLeader ? 1 : 0),
  disk: (one) => one.sizeBytes,
  bytesIn: (one) => one.bytesInPerSecond,
  bytesOut: (one, isLeader) => (isLeader ? sent(one) : 0),
  cpu: (one, isLeader) => (isLeader ? one.leaderCpu : one.followerCpu),
  potential: sent,
  produced: (one, isLeader) => (isLeader ? one.bytesInPerSecond : 0),
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0)
}

export function hasRoom({ directories }: ModelBroker): boolean {
  return directories.some(({ isOnline, isCordoned }) => isOnline && !isCordoned)
}

/** The limits of all goals, which follow from a request and the totals of one cluster. */
export class Rules {
  readonly staying: readonly ModelBroker[]
  readonly #sharing: readonly ModelBroker[]
  readonly #base: ClusterModel
  readonly #request: ProposalRequest
  readonly #thresholds: Thresholds
  readonly #margin: number

  /** `margin` narrows the limits of amounts, by that share of their total. */
  constructor(base: ClusterModel, request: ProposalRequest, margin = 0) {
    const { operation, excludedForReplicas = [] } = request
    const leaving = operation.kind === 'remove-brokers' ? operation.brokerIds : []
    this.#base = base
    this.#margin = margin
    this.#request = request
    this.#thresholds = request.thresholds!
    this.staying = base.brokers.filter(({ id, isOnline }) => isOnline && !leaving.includes(id))
    this.#sharing = this.staying.filter(
      (broker) =>
        !excludedForReplicas.includes(broker.id) &&
        (hasRoom(broker) || base.partitions.some(({ replicas }) => replicas.includes(broker.id))),
    )
  }

  isFrozen(partition: ModelPartition): boolean {
    return (
      partition.leader < 0 ||
      partition.offlineReplicas.length > 0 ||
      this.#request.excludedTopics?.has(partition.topic) === true ||
      partition.replicas.some((replica) => this.staying.every(({ id }) => id !== replica))
    )
  }

  of(goal: GoalName): Rule {
    const rules: Partial<Record<GoalName, () => Rule>> = {
      RackAwareGoal: () => this.#racks(false),
      RackAwareDistributionGoal: () => this.#racks(true),
      MinTopicLeadersPerBrokerGoal: () => this.#minLeaders(),
      ReplicaCapacityGoal: () =>
        this.#below(loads.replicas, () => this.#thresholds.replicasPerBrokerMax),
      DiskCapacityGoal: () => this.#below(loads.disk, (broker) => this.diskLimit(broker)),
      NetworkInboundCapacityGoal: () => this.#capacity('bytesIn'),
      NetworkOutboundCapacityGoal: () => this.#capacity('bytesOut'),
      CpuCapacityGoal: () => this.#capacity('cpu'),
      ReplicaDistributionGoal: () =>
        this.#counts(loads.replicas, this.#thresholds.balance.replicas),
      PotentialNwOutGoal: () => this.#capacity('bytesOut', loads.potential),
      DiskUsageDistributionGoal: () => this.#usage('disk'),
      NetworkInboundUsageDistributionGoal: () => this.#usage('bytesIn'),
      NetworkOutboundUsageDistributionGoal: () => this.#usage('bytesOut'),
      CpuUsageDistributionGoal: () => this.#usage('cpu'),
      TopicReplicaDistributionGoal: () => this.#topicReplicas(),
      LeaderReplicaDistributionGoal: () =>
        this.#counts(loads.leaders, this.#thresholds.balance.leaders),
      LeaderBytesInDistributionGoal: () => this.#produced(),
      TopicLeaderReplicaDistributionGoal: () =>
        this.#byTopic(loads.leaders, (load) =>
          this.#counts(load, this.#thresholds.balance.topicLeaders),
        ),
    }
    return rules[goal]?.() ?? (() => [])
  }

  diskLimit(broker: ModelBroker): number {
    const canReceive = hasRoom(broker) && !this.#request.excludedForReplicas?.includes(broker.id)
    const limits = broker.directories.map(({ path, capacityBytes, isOnline, isCordoned }) => {
      const limit = isOnline ? capacityBytes * this.#thresholds.capacity.disk : 0
      const inDirectory: Load = (one) =>
        one.directories[one.replicas.indexOf(broker.id)] === path ? one.sizeBytes : 0
      return isCordoned && canReceive
        ? Math.min(limit, loadOn(this.#base, broker, inDirectory))
        : limit
    })
    return sum(limits)
  }

  #mean(load: Load): number {
    return this.#total(load) / this.#sharing.length
  }

  #total(load: Load): number {
    return sum(this.staying.map((broker) => loadOn(this.#base, broker, load)))
  }

  /** The amount outside `[lower, upper]`, and again what lies beyond each further tenth of the target. */
  #range(
    load: Load,
    limitsOf: (broker: ModelBroker) => readonly [number, number, number],
    isCount = false,
  ): Rule {
    const limits = this.staying.map(limitsOf)
    const slack = isCount || this.#margin === 0 ? 0 : this.#margin * this.#total(load)
    return (cluster) =>
      this.staying.map((broker, index) => {
        const [lower, upper, target] = limits[index]!
        const amount = loadOn(cluster, broker, load)
        const lack = this.#sharing.includes(broker) && lower > 0 ? lower + slack - amount : 0
        const excess = Math.max(amount + slack - upper, lack)
        if (!(excess > 0)) return 0
        const step = isCount ? Math.max(1, Math.floor(target / 10)) : target / 10 || excess
        let penalty = 0
        for (let rest = excess; rest > 0; rest -= step) penalty += rest
        // Amounts become shares of the total, so that one tolerance for rounding suits all goals.
        return isCount ? penalty : penalty / this.#total(load)
      })
  }

  #below(load: Load, limitOf: (broker: ModelBroker) => number): Rule {
    const total = this.#total(load)
    return this.#range(load, (broker) => [0, limitOf(broker), Math.min(limitOf(broker), total)])
  }

  #capacity(resource: Resource, load: Load = loads[resource]): Rule {
    return this.#below(
      load,
      (broker) => capacityOf(broker, resource) * this.#thresholds.capacity[resource],
    )
  }

  #counts(load: Load, threshold: number): Rule {
    const mean = this.#mean(load)
    const [lower, upper] = countLimits(mean, threshold)
    return this.#range(load, () => [lower, upper, mean], true)
  }

  #usage(resource: Resource): Rule {
    const { balance, lowUtilization, negligible } = this.#thresholds
    const isKnown = this.staying.every((broker) => capacityOf(broker, resource) < Infinity)
    const sizeOf = (broker: ModelBroker): number => (isKnown ? capacityOf(broker, resource) : 1)
    const utilization = this.#total(loads[resource]) / sum(this.#sharing.map(sizeOf))
    return this.#range(loads[resource], (broker) => {
      const mean = utilization * sizeOf(broker)
      const distance = Math.max(mean * (balance[resource] - 1) * 0.9, negligible[resource])
      if (!isKnown || utilization > lowUtilization[resource])
        return [mean - distance, mean + distance, mean]
      return [0, Math.max(mean + distance, 0.9 * lowUtilization[resource] * sizeOf(broker)), mean]
    })
  }

  #produced(): Rule {
    const { balance, lowUtilization, negligible } = this.#thresholds
    const mean = this.#mean(loads.produced)
    return this.#range(loads.produced, ({ bytesInPerSecondMax: capacity }) => {
      const low = capacity < Infinity ? capacity * lowUtilization.bytesIn : 0
      return [0, Math.max(mean * balance.bytesIn, mean + negligible.bytesIn, low), mean]
    })
  }

  #byTopic(load: Load, ruleOf: (load: Load, topic: string) => Rule): Rule {
    const rules = [...new Set(this.#base.partitions.map(({ topic }) => topic))]
      .filter((topic) => this.#request.excludedTopics?.has(topic) !== true)
      .map((topic) =>
        ruleOf((one, isLeader) => (one.topic === topic ? load(one, isLeader) : 0), topic),
      )
    return (cluster) => rules.flatMap((rule) => rule(cluster))
  }

  #topicReplicas(): Rule {
    const { balance, topicReplicaGapMin: least, topicReplicaGapMax: most } = this.#thresholds
    return this.#byTopic(loads.replicas, (load) => {
      const mean = this.#mean(load)
      const [lower, upper] = countLimits(mean, balance.topicReplicas)
      const [down, up] = [Math.floor(mean), Math.ceil(mean)]
      const limits = [
        Math.max(down - most, Math.min(lower, down - least)),
        Math.max(up + least, Math.min(upper, up + most)),
        mean,
      ] as const
      return this.#range(load, () => limits, true)
    })
  }

  #minLeaders(): Rule {
    const { topicsWithMinLeaders, topicLeadersPerBrokerMin } = this.#thresholds
    const eligible = this.#sharing.filter(
      ({ id }) => !this.#request.excludedForLeadership?.includes(id),
    )
    return this.#byTopic(loads.leaders, (load, topic) => {
      if (!topicsWithMinLeaders.has(topic)) return () => []
      const least = topicLeadersPerBrokerMin || Math.floor(this.#total(load) / eligible.length)
      return (cluster) =>
        eligible.map((broker) => Math.max(0, least - loadOn(cluster, broker, load)))
    })
  }

  #racks(allowsSharing: boolean): Rule {
    const rackOf = new Map(this.#base.brokers.map(({ id, rack }) => [id, rack ?? id]))
    const available = new Set(this.#sharing.map(({ id }) => rackOf.get(id))).size
    return ({ partitions }) =>
      partitions.map((partition) => {
        const counts = [...Map.groupBy(partition.replicas, (id) => rackOf.get(id)).values()].map(
          ({ length }) => length,
        )
        const isEven = counts.length >= available && Math.max(...counts) - Math.min(...counts) <= 1
        if (this.isFrozen(partition) || (allowsSharing && isEven)) return 0
        return sum(counts.map((count) => (count * (count - 1)) / 2))
      })
  }
}

function countLimits(mean: number, threshold: number): [number, number] {
  const margin = (threshold - 1) * 0.9
  return [Math.floor(mean * Math.max(0, 1 - margin)), Math.ceil(mean * (1 + margin))]
}

export function capacityOf(broker: ModelBroker, resource: Resource): number {
  const disk = sum(broker.directories.map((one) => (one.isOnline ? one.capacityBytes : 0)))
  const { cpuCores: cpu, bytesInPerSecondMax: bytesIn, bytesOutPerSecondMax: bytesOut } = broker
  return { disk, cpu, bytesIn, bytesOut }[resource]
}

function loadOn({ partitions }: ClusterModel, { id }: ModelBroker, load: Load): number {
  let total = 0
  for (const one of partitions) {
    if (one.replicas.includes(id) && !one.offlineReplicas.includes(id))
      total += load(one, one.leader === id)
  }
  return total
}
