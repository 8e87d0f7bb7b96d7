import type { ModelBroker, Resource } from '../../model/index.ts'
import { CPU_GRAIN, TRAFFIC_GRAIN } from '../state/partition-loads.ts'
import type { Placement } from '../state/placement.ts'
import { bytesText, counted } from '../words.ts'

export type QuantityName = Resource | 'replicas' | 'leaders' | 'leaderBytesIn' | 'potentialBytesOut'

/** A kind of load that is summed over a broker's replicas, such as disk use, traffic or the number of leaders. */
export interface Quantity {
  /** For each partition, the load that every replica puts on its broker, and the leader's additional load. */
  readonly perReplica: Float64Array
  readonly perLeader: Float64Array
  /** The smallest unit of the load. All amounts are multiples of it, so that floating-point sums are exact. */
  readonly grain: number
  /** A snapshot of each broker's load. One extra entry sums the replicas that the planner has yet to assign. */
  readonly byBroker: Float64Array
  readonly total: number
  /** The mean load per replica, not counting replicas whose load is zero. */
  readonly typical: number
  /** The highest load of any single replica. */
  readonly largest: number
  readonly dependsOnLeaders: boolean
  /** Formats an amount of load for messages, such as "3 leaders". */
  readonly text: (amount: number) => string
}

type Definition = Pick<Quantity, 'perReplica' | 'perLeader' | 'grain' | 'text'>

function define({ loads }: Placement, name: QuantityName): Definition {
  const { zeros, ones, sizeBytes, bytesIn, bytesOut, followerCpu, leadershipCpu } = loads
  const count = (noun: string) => ({ grain: 1, text: (amount: number) => counted(amount, noun) })
  const traffic = (what: string) => ({
    grain: TRAFFIC_GRAIN,
    text: (amount: number) => `${bytesText(amount)}/s of ${what} traffic`,
  })
  const data = { grain: 1, text: (amount: number) => `${bytesText(amount)} of data` }
  const cores = {
    grain: CPU_GRAIN,
    text: (amount: number) => `${Number(amount.toPrecision(3))} cores of CPU load`,
  }
  return {
    replicas: { perReplica: ones, perLeader: zeros, ...count('replica') },
    leaders: { perReplica: zeros, perLeader: ones, ...count('leader') },
    disk: { perReplica: sizeBytes, perLeader: zeros, ...data },
    bytesIn: { perReplica: bytesIn, perLeader: zeros, ...traffic('inbound') },
    bytesOut: { perReplica: zeros, perLeader: bytesOut, ...traffic('outbound') },
    potentialBytesOut: { perReplica: bytesOut, perLeader: zeros, ...traffic('potential outbound') },
    leaderBytesIn: { perReplica: zeros, perLeader: bytesIn, ...traffic('producer') },
    cpu: { perReplica: followerCpu, perLeader: leadershipCpu, ...cores },
  }[name]
}

export function measure(placement: Placement, name: QuantityName): Quantity {
  const { perReplica, perLeader, grain, text } = define(placement, name)
  const byBroker = new Float64Array(placement.nowhere + 1)
  const { carriers, largest } = addUp(placement, perReplica, perLeader, byBroker)
  const total = byBroker.reduce((sum, amount) => sum + amount, 0)
  const typical = total / Math.max(carriers, 1)
  const dependsOnLeaders = perLeader !== placement.loads.zeros
  return { perReplica, perLeader, grain, byBroker, total, typical, largest, dependsOnLeaders, text }
}

/** Sums the replicas' loads per broker. Returns how many replicas have any load, and the highest load among them. */
function addUp(
  { partitionOf, brokerOf, leaderSlot, isLoad }: Placement,
  perReplica: Float64Array,
  perLeader: Float64Array,
  byBroker: Float64Array,
): { carriers: number; largest: number } {
  let carriers = 0
  let largest = 0
  for (let slot = 0; slot < brokerOf.length; slot++) {
    const partition = partitionOf[slot]!
    const amount =
      perReplica[partition]! + (slot === leaderSlot[partition] ? perLeader[partition]! : 0)
    if (amount === 0 || isLoad[slot] === 0) continue
    byBroker[brokerOf[slot]!]! += amount
    carriers++
    if (amount > largest) largest = amount
  }
  return { carriers, largest }
}

/** Returns a broker's CPU, network or disk capacity, or `Infinity` if it is unknown. */
export function capacityOf(broker: ModelBroker, resource: Resource): number {
  if (resource === 'cpu') return broker.cpuCores
  if (resource === 'bytesIn') return broker.bytesInPerSecondMax
  if (resource === 'bytesOut') return broker.bytesOutPerSecondMax
  if (broker.directories.length === 0) return Infinity
  return broker.directories.reduce((sum, one) => sum + (one.isOnline ? one.capacityBytes : 0), 0)
}
