import { setTimeout as delay } from 'node:timers/promises'
import { type DiskStats, readDiskStats } from './disk-stats.ts'
import { LoadStats } from './load-stats.ts'
import {
  cpuSecondsOf,
  exitedChildrenCpuSeconds,
  type LoopTime,
  loopTimeBetween,
  loopTimeOf,
  mainThreadCpuSecondsOf,
  mainThreadUserSecondsOf,
  ownCpuSeconds,
  residentMegabytesOf,
} from './process-stats.ts'
import type { WorkloadShape } from './shapes.ts'
import { StallProbe, type StallReport } from './stall-probe.ts'
import type { LoadTarget } from './target.ts'

const POLL_MS = 5

export interface LoadTiming {
  readonly seconds: number
  /** Seconds of load before the measurement, counted from when every connection has had a response. */
  readonly warmUpSeconds: number
  /** Called under load, just before and just after the measured time. */
  readonly toggleProfiler?: (() => Promise<void>) | undefined
}

export interface Measurement extends LoadTiming {
  readonly shape: WorkloadShape
  readonly batchBytes: number
  /** Produce requests in flight per connection. */
  readonly inFlight: number
  /** The brokers to probe for stalls. If empty, the longest wait is NaN. */
  readonly addresses: readonly LoadTarget[]
  /** The brokers' process IDs, whose CPU time and memory are added up. If empty, neither is reported. */
  readonly pids: readonly number[]
}

/** The result of one benchmark workload. MB and GB are 10^6 and 10^9 bytes of record batches on the wire. */
export interface ShapeResult extends StallReport, ResourceUsage {
  readonly shape: string
  readonly requests: number
  readonly megabytesPerSecond: number
  readonly recordsPerSecond: number
  readonly latencyP50Ms: number
  readonly latencyP99Ms: number
}

/** The resources that a workload used between two snapshots. */
export interface ResourceUsage {
  readonly seconds: number
  readonly payloadBytes: number
  /** Bytes that all processes wrote to the device of the temporary directory. Null if the device is unknown. */
  readonly diskBytes: number | null
  /** The fraction of the time during which that device had requests in flight. */
  readonly diskBusyShare: number | null
  readonly serverCpuSecondsPerGigabyte: number | null
  /** The main thread's part of the CPU time. Meaningless for Apache Kafka, whose main thread only waits. */
  readonly mainThreadCpuSecondsPerGigabyte: number | null
  readonly mainThreadUserSecondsPerGigabyte: number | null
  readonly serverCores: number | null
  readonly clientCores: number
  readonly serverResidentMegabytes: number | null
  /** How long the broker's main thread ran, and how long it waited for a CPU core, during the measurement. Null for a cluster. */
  readonly loopTime: LoopTime | null
}

/** One connection's load generator. */
export interface Load {
  /** Number of successful responses so far. */
  readonly accepted: number
  start(inFlight: number): void
  stop(): Promise<void>
  destroy(): void
}

/** Runs the load generators that `open` creates, and measures them and the brokers. Rejects if a request fails. */
export async function measureLoads(
  measurement: Measurement,
  open: (tally: LoadStats, onFailure: (error: Error) => void) => readonly Load[],
): Promise<ShapeResult> {
  const { addresses, pids } = measurement
  const tally = new LoadStats()
  const { promise: failed, reject: fail } = Promise.withResolvers<never>()
  const onlyPid = pids.length === 1 ? pids[0] : undefined
  const probes = await Promise.all(addresses.map((address) => StallProbe.open(address, onlyPid)))
  const loads = open(tally, fail)
  // The timer is unreferenced, so that a long measurement that has failed does not keep the process alive.
  const during = (milliseconds: number): Promise<void> =>
    Promise.race([delay(milliseconds, undefined, { ref: false }), failed])
  try {
    for (const load of loads) load.start(measurement.inFlight)
    // Followers can take a second to start fetching a new topic, and acks=all requests wait until they do.
    while (loads.some(({ accepted }) => accepted === 0)) await during(POLL_MS)
    await during(measurement.warmUpSeconds * 1000)
    await Promise.race([measurement.toggleProfiler?.(), failed])
    const before = takeSnapshot(pids)
    tally.begin()
    const ended = during(measurement.seconds * 1000).then(() => {
      tally.end()
      return takeSnapshot(pids)
    })
    const [after, ...waits] = await Promise.all([ended, ...probes.map((one) => one.during(ended))])
    await Promise.race([measurement.toggleProfiler?.(), failed])
    await Promise.race([Promise.all(loads.map((load) => load.stop())), failed])
    return {
      ...resultOf(measurement, tally, before, after),
      stalls: waits.flatMap(({ stalls }) => stalls),
      longestWaitMs:
        waits.length === 0
          ? Number.NaN
          : Math.max(...waits.map(({ longestWaitMs }) => longestWaitMs)),
    }
  } catch (error) {
    for (const load of loads) load.destroy()
    throw error
  } finally {
    for (const probe of probes) probe.close()
  }
}

export interface Snapshot {
  readonly disk: DiskStats
  readonly atMs: number
  readonly serverCpuSeconds: number
  readonly mainThreadCpuSeconds: number
  readonly mainThreadUserSeconds: number
  readonly clientCpuSeconds: number
  readonly residentMegabytes: number
  readonly loopTime: LoopTime | null
}

export function takeSnapshot(pids: readonly number[]): Snapshot {
  const total = (read: (pid: number) => number): number =>
    pids.length === 0 ? Number.NaN : pids.reduce((sum, pid) => sum + read(pid), 0)
  return {
    disk: readDiskStats(),
    atMs: performance.now(),
    serverCpuSeconds: total(cpuSecondsOf),
    mainThreadCpuSeconds: total(mainThreadCpuSecondsOf),
    mainThreadUserSeconds: total(mainThreadUserSecondsOf),
    clientCpuSeconds: ownCpuSeconds() + exitedChildrenCpuSeconds(),
    residentMegabytes: total(residentMegabytesOf),
    loopTime: pids.length === 1 ? loopTimeOf(pids[0]!) : null,
  }
}

function resultOf(
  { batchBytes, shape }: Measurement,
  tally: LoadStats,
  before: Snapshot,
  after: Snapshot,
): Omit<ShapeResult, keyof StallReport> {
  const usage = computeUsage(before, after, tally.payloadBytes)
  return {
    shape: shape.name,
    requests: tally.requests,
    megabytesPerSecond: tally.payloadBytes / 1e6 / usage.seconds,
    recordsPerSecond: ((tally.payloadBytes / batchBytes) * shape.recordsPerBatch) / usage.seconds,
    latencyP50Ms: tally.quantile(0.5),
    latencyP99Ms: tally.quantile(0.99),
    ...usage,
  }
}

export function computeUsage(
  before: Snapshot,
  after: Snapshot,
  payloadBytes: number,
): ResourceUsage {
  const seconds = (after.atMs - before.atMs) / 1000
  const serverCpu = after.serverCpuSeconds - before.serverCpuSeconds
  const mainThreadCpu = after.mainThreadCpuSeconds - before.mainThreadCpuSeconds
  const mainThreadUser = after.mainThreadUserSeconds - before.mainThreadUserSeconds
  const known = (value: number): number | null => (Number.isNaN(value) ? null : value)
  return {
    seconds,
    payloadBytes,
    diskBytes: known(after.disk.writtenBytes - before.disk.writtenBytes),
    diskBusyShare: known((after.disk.busyMs - before.disk.busyMs) / 1000 / seconds),
    serverCpuSecondsPerGigabyte: known(serverCpu / (payloadBytes / 1e9)),
    mainThreadCpuSecondsPerGigabyte: known(mainThreadCpu / (payloadBytes / 1e9)),
    mainThreadUserSecondsPerGigabyte: known(mainThreadUser / (payloadBytes / 1e9)),
    serverCores: known(serverCpu / seconds),
    clientCores: (after.clientCpuSeconds - before.clientCpuSeconds) / seconds,
    serverResidentMegabytes: known(after.residentMegabytes),
    loopTime: before.loopTime && after.loopTime && loopTimeBetween(before.loopTime, after.loopTime),
  }
}
