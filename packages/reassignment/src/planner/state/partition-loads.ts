import type { ModelPartition } from '../../model/index.ts'
import { leaderBytesOut } from '../broker-loads.ts'

/** Traffic and CPU loads are rounded to multiples of a power of two, so that sums are exact in any order. */
export const TRAFFIC_GRAIN: number = 2 ** -10
export const CPU_GRAIN: number = 2 ** -32

/** The disk, network and CPU load of all partitions, each in an array that is indexed by partition. */
export class PartitionLoads {
  readonly zeros: Float64Array
  readonly ones: Float64Array
  readonly sizeBytes: Float64Array
  readonly bytesIn: Float64Array
  /** The byte rate that each partition's leader sends to consumers and followers. */
  readonly bytesOut: Float64Array
  readonly followerCpu: Float64Array
  /** The CPU cores that each partition's leader uses beyond what a follower uses. */
  readonly leadershipCpu: Float64Array

  constructor(count: number) {
    this.zeros = new Float64Array(count)
    this.ones = new Float64Array(count).fill(1)
    this.sizeBytes = new Float64Array(count)
    this.bytesIn = new Float64Array(count)
    this.bytesOut = new Float64Array(count)
    this.followerCpu = new Float64Array(count)
    this.leadershipCpu = new Float64Array(count)
  }

  set(index: number, partition: ModelPartition, replicationFactor: number): void {
    this.sizeBytes[index] = Math.round(partition.sizeBytes)
    this.bytesIn[index] = round(partition.bytesInPerSecond, TRAFFIC_GRAIN)
    this.bytesOut[index] = round(leaderBytesOut(partition, replicationFactor), TRAFFIC_GRAIN)
    this.followerCpu[index] = round(partition.followerCpu, CPU_GRAIN)
    this.leadershipCpu[index] = round(partition.leaderCpu - partition.followerCpu, CPU_GRAIN)
  }
}

function round(amount: number, grain: number): number {
  return Math.round(amount / grain) * grain
}
