import type { ModelBroker, ModelPartition, Resource } from '../../model/index.ts'
import { leaderBytesOut } from '../broker-loads.ts'
import type { Placement } from '../state/placement.ts'
import { bytesText, counted } from '../words.ts'

export type QuantityName = Resource | 'replicas' | 'leaders' | 'leaderBytesIn' | 'potentialBytesOut'

/** Something that replicas add up to on a broker. */
export interface Quantity {
  /** By partition: what every replica adds, and what the leader adds to that. */
  readonly perReplica: Float64Array
  readonly perLeader: Float64Array
  /** All amounts are multiples of this power of two, so that sums are exact and do not depend on their order. */
  readonly grain: number
  /** Of all replicas that are a load, including those that have no broker yet. */
  readonly total: number
  /** The mean amount of the replicas that have one. */
  readonly typical: number
  readonly dependsOnLeaders: boolean
  /** Such as "3 leaders". */
  readonly text: (amount: number) => string
}

interface Definition {
  readonly follower: (partition: ModelPartition, replicationFactor: number) => number
  /** Absent if it equals the follower's. */
  readonly leader?: (partition: ModelPartition, replicationFactor: number) => number
  readonly grain: number
  readonly text: (amount: number) => string
}

function traffic(what: string): Pick<Definition, 'grain' | 'text'> {
  return { grain: 2 ** -10, text: (amount) => `${bytesText(amount)}/s of ${what}` }
}

const definitions: Readonly<Record<QuantityName, Definition>> = {
  replicas: { follower: () => 1, grain: 1, text: (count) => counted(count, 'replica') },
  leaders: {
    follower: () => 0,
    leader: () => 1,
    grain: 1,
    text: (count) => counted(count, 'leader'),
  },
  disk: {
    follower: (one) => one.sizeBytes,
    grain: 1,
    text: (size) => `${bytesText(size)} of data`,
  },
  bytesIn: { follower: (one) => one.bytesInPerSecond, ...traffic('inbound traffic') },
  bytesOut: { follower: () => 0, leader: leaderBytesOut, ...traffic('outbound traffic') },
  potentialBytesOut: { follower: leaderBytesOut, ...traffic('potential outbound traffic') },
  leaderBytesIn: {
    follower: () => 0,
    leader: (one) => one.bytesInPerSecond,
    ...traffic('producer traffic'),
  },
  cpu: {
    follower: (one) => one.followerCpu,
    leader: (one) => one.leaderCpu,
    grain: 2 ** -32,
    text: (cores) => `${Number(cores.toPrecision(3))} cores of CPU load`,
  },
}

export function measure(placement: Placement, name: QuantityName): Quantity {
  const { follower, leader, grain, text } = definitions[name]
  const { model, firstSlot, leaderSlot, isLoad } = placement
  const perReplica = new Float64Array(model.partitions.length)
  const perLeader = new Float64Array(model.partitions.length)
  let total = 0
  let carriers = 0
  for (let index = 0; index < perReplica.length; index++) {
    const partition = model.partitions[index]!
    const factor = firstSlot[index + 1]! - firstSlot[index]!
    const base = Math.round(follower(partition, factor) / grain) * grain
    const full = leader === undefined ? base : Math.round(leader(partition, factor) / grain) * grain
    perReplica[index] = base
    perLeader[index] = full - base
    for (let slot = firstSlot[index]!; slot < firstSlot[index + 1]!; slot++) {
      const amount = isLoad[slot]! * (slot === leaderSlot[index] ? full : base)
      total += amount
      if (amount > 0) carriers++
    }
  }
  const typical = total / Math.max(carriers, 1)
  return {
    perReplica,
    perLeader,
    grain,
    total,
    typical,
    dependsOnLeaders: leader !== undefined,
    text,
  }
}

/** `Infinity` if unknown. */
export function capacityOf(broker: ModelBroker, resource: Resource): number {
  if (resource === 'cpu') return broker.cpuCores
  if (resource === 'bytesIn') return broker.bytesInPerSecondMax
  if (resource === 'bytesOut') return broker.bytesOutPerSecondMax
  if (broker.directories.length === 0) return Infinity
  return broker.directories.reduce((sum, one) => sum + (one.isOnline ? one.capacityBytes : 0), 0)
}
