import { setTimeout as delay } from 'node:timers/promises'
import type { Admin, KnownTopic } from '@samsa/client'
import {
  cpuSecondsOf,
  exitedChildrenCpuSeconds,
  listThreads,
  loopTimeOf,
  mainThreadUserSecondsOf,
  ownCpuSeconds,
  residentMegabytesOf,
  subtractThreads,
  type ThreadTime,
} from '../runner/process-stats.ts'
import type { Figures } from '../runner/results.ts'
import { sum } from '../runner/statistics.ts'
import { type DiskStats, readDiskStats } from './disk-stats.ts'
import { LoadStats } from './load-stats.ts'
import type { WorkloadShape } from './shapes.ts'
import { StallProbe, summarizeStalls } from './stall-probe.ts'
import type { LoadTarget } from './target.ts'

const POLL_MS = 5
/** The CPU time of a node's busiest thread whose work cannot be spread: the main thread, or a log directory's writer. */
export const SERIAL_CPU = 'busiest serial thread s/GB'

export interface LoadTiming {
  readonly seconds: number
  /** Seconds of load before the measurement, counted from when every connection has had a response. */
  readonly leadInSeconds: number
  /** Called under load, just before and just after the measured time. */
  readonly toggleProfiler?: () => Promise<unknown>
  /** Whether to send no ApiVersions requests, and so to report no stalls. */
  readonly skipsStallProbe?: boolean
}

/** An existing topic, and where its partitions are. */
export interface LoadedTopic {
  readonly topic: KnownTopic
  readonly leaders: readonly {
    readonly address: LoadTarget
    readonly partitions: readonly number[]
  }[]
  /** The servers' processes, whose CPU time and memory are added up. */
  readonly pids: readonly number[]
  /** Absent for a bare server, which serves only the load itself. */
  readonly admin?: Admin
}

/** The requests of one or more connections. */
export interface LoadGenerator {
  /** Number of successful responses so far. */
  readonly accepted: number
  /** Bytes that were acknowledged but do not count, known once it has stopped. */
  readonly uncountedBytes?: number
  start(inFlight: number): void
  stop(): Promise<void>
  destroy(): void
}

export type OpenGenerators = (
  tally: LoadStats,
  onFailure: (error: Error) => void,
) => readonly LoadGenerator[]

/** Runs the load generators that `open` creates, and measures them and the servers. Rejects if a request fails. */
export async function measureLoads(
  shape: WorkloadShape,
  { admin, leaders, pids }: LoadedTopic,
  timing: LoadTiming,
  open: OpenGenerators,
): Promise<Figures> {
  const tally = new LoadStats()
  const { promise: failed, reject: fail } = Promise.withResolvers<never>()
  const probed = admin === undefined || timing.skipsStallProbe === true ? [] : leaders
  const probes = await Promise.all(
    probed.map(({ address }) => StallProbe.open(address, pids.length === 1 ? pids[0] : undefined)),
  )
  const loads = open(tally, fail)
  const during = (milliseconds: number): Promise<void> =>
    Promise.race([delay(milliseconds), failed])
  try {
    for (const load of loads) load.start(shape.inFlight)
    // Followers can take a second to start fetching a new topic, and acks=all requests wait until they do.
    while (loads.some(({ accepted }) => accepted === 0)) await during(POLL_MS)
    await during(timing.leadInSeconds * 1000)
    await Promise.race([timing.toggleProfiler?.(), failed])
    const before = takeSnapshot(pids)
    tally.begin()
    const ended = during(timing.seconds * 1000).then(() => {
      tally.end()
      return takeSnapshot(pids)
    })
    const [after, ...waits] = await Promise.all([ended, ...probes.map((one) => one.during(ended))])
    await Promise.race([timing.toggleProfiler?.(), failed])
    await Promise.race([Promise.all(loads.map((load) => load.stop())), failed])
    const bytes = tally.payloadBytes - sum(loads.map(({ uncountedBytes = 0 }) => uncountedBytes))
    return {
      ...computeUsage(before, after, bytes),
      GB: tally.payloadBytes / 1e9,
      ...tally.latencies,
      ...summarizeStalls(waits),
    }
  } finally {
    for (const load of loads) load.destroy()
  }
}

/** Reads the counters that a load is measured with. Those of the servers are NaN if no process is known. */
export function takeSnapshot(pids: readonly number[]): Snapshot {
  const total = (read: (pid: number) => number): number =>
    pids.length === 0 ? Number.NaN : sum(pids.map(read))
  return {
    ...readDiskStats(),
    seconds: performance.now() / 1000,
    cpu: total(cpuSecondsOf),
    threads: pids.map(listThreads),
    mainThreadUser: total(mainThreadUserSecondsOf),
    queuedMs: total((pid) => loopTimeOf(pid).queuedMs),
    clientCpu: ownCpuSeconds() + exitedChildrenCpuSeconds(),
    residentMegabytes: Math.max(...pids.map(residentMegabytesOf)),
  }
}

type Counter =
  | keyof DiskStats
  | 'seconds'
  | 'cpu'
  | 'mainThreadUser'
  | 'queuedMs'
  | 'clientCpu'
  | 'residentMegabytes'

interface Snapshot extends Readonly<Record<Counter, number>> {
  /** The threads of each process. */
  readonly threads: readonly (readonly ThreadTime[])[]
}

/** MB and GB are 10^6 and 10^9 bytes of record batches on the wire. A JVM's main thread only waits, so it has no figures. */
export function computeUsage(before: Snapshot, after: Snapshot, bytes: number): Figures {
  const used = (key: Counter): number => after[key] - before[key]
  const [seconds, gigabytes] = [used('seconds'), bytes / 1e9]
  const nodes = after.threads.map((threads, at) => subtractThreads(before.threads[at]!, threads))
  const byThread = splitByThread(nodes, used('cpu'), gigabytes)
  const ifMainThreadRan = (value: number): number => (SERIAL_CPU in byThread ? value : Number.NaN)
  return {
    'MB/s': bytes / 1e6 / seconds,
    'CPU s/GB': used('cpu') / gigabytes,
    ...byThread,
    'main thread user s/GB': ifMainThreadRan(used('mainThreadUser') / gigabytes),
    'main thread waiting for a core, %': ifMainThreadRan(used('queuedMs') / 10 / seconds),
    cores: used('cpu') / seconds,
    'client cores': used('clientCpu') / seconds,
    "largest node's RSS MB": after.residentMegabytes,
    seconds,
    GB: gigabytes,
    'GB to disk': used('writtenBytes') / 1e9,
    'share of time with a busy disk': used('busyMs') / 1000 / seconds,
  }
}

/** Each figure is the sum over the nodes. `cpuSeconds` also has the threads that have exited. */
export function splitByThread(
  nodes: readonly (readonly ThreadTime[])[],
  cpuSeconds: number,
  gigabytes: number,
): Figures {
  const listCosts = (threads: readonly ThreadTime[], ...names: string[]): number[] =>
    threads.filter(({ name }) => names.includes(name)).map((one) => one.cpuSeconds / gigabytes)
  const total = (...names: string[]): number => sum(listCosts(nodes.flat(), ...names))
  if (total('main') === 0) return {}
  const network: Record<string, number> = {}
  for (const threads of nodes)
    for (const [at, cost] of listCosts(threads, 'network').entries()) {
      const figure = `network thread ${at + 1} s/GB`
      network[figure] = (network[figure] ?? 0) + cost
    }
  return {
    'main thread s/GB': total('main'),
    'writer threads s/GB': total('writer'),
    ...network,
    // The process's time comes in ticks of 10 ms, and so can be slightly less than that of its threads.
    'other threads s/GB': Math.max(0, cpuSeconds / gigabytes - total('main', 'writer', 'network')),
    [SERIAL_CPU]: sum(nodes.map((threads) => Math.max(...listCosts(threads, 'main', 'writer')))),
  }
}
