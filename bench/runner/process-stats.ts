import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { sum } from './statistics.ts'

/** Positions in /proc/PID/stat, counted from after the command name. The system time follows each user time. */
const USER_TIME_FIELD = 11
const CHILDREN_USER_TIME_FIELD = 13

const ticksPerSecond = Number(execFileSync('getconf', ['CLK_TCK'], { encoding: 'utf8' }))

/** CPU seconds, user and system, that a process and all its threads have used (Linux). */
export function cpuSecondsOf(pid: number): number {
  return parseCpuSeconds(readFileSync(`/proc/${pid}/stat`, 'utf8'))
}

/** Like `cpuSecondsOf`, but with the process's children that have ended, such as PostgreSQL's backends. */
export function treeCpuSecondsOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  return parseCpuSeconds(stat) + parseCpuSeconds(stat, CHILDREN_USER_TIME_FIELD)
}

export interface Usage {
  readonly seconds: number
  readonly cpuSeconds: number
  /** The part of the CPU time that JVMs spent compiling, which would end in a long run. */
  readonly jitSeconds: number
}

/** Returns a function that tells the time since this call, and the CPU time that the processes have used in it. */
export function startMeter(pids: readonly number[] = []): () => Usage {
  const [cpu, jit] = [sum(pids.map(cpuSecondsOf)), sum(pids.map(jitSecondsOf))]
  const startMs = performance.now()
  return () => ({
    seconds: (performance.now() - startMs) / 1000,
    cpuSeconds: sum(pids.map(cpuSecondsOf)) - cpu,
    jitSeconds: sum(pids.map(jitSecondsOf)) - jit,
  })
}

export async function measureSeconds(work: () => unknown): Promise<number> {
  const read = startMeter()
  await work()
  return read().seconds
}

export interface ThreadTime {
  readonly id: number
  /** `main` for a process's first thread, which in Samsa runs the event loop and in a JVM only waits. */
  readonly name: string
  readonly cpuSeconds: number
}

/**
 * Lists a process's running threads, oldest first, with their CPU time as the scheduler counts it in nanoseconds.
 * Node.js gives a thread the name of its `Worker`.
 */
export function listThreads(pid: number): ThreadTime[] {
  return readdirSync(`/proc/${pid}/task`).flatMap((thread) => {
    const [id, read] = [
      Number(thread),
      (file: string) => readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'utf8'),
    ]
    try {
      const name = id === pid ? 'main' : read('comm').trim()
      return { id, name, cpuSeconds: Number.parseInt(read('schedstat')) / 1e9 }
    } catch {
      // The thread has exited since it was listed.
      return []
    }
  })
}

/** Returns what each thread of the later list has used since the earlier one. */
export function subtractThreads(
  before: readonly ThreadTime[],
  after: readonly ThreadTime[],
): ThreadTime[] {
  const earlier = new Map(before.map(({ cpuSeconds, id }) => [id, cpuSeconds]))
  return after.map((thread) => ({
    ...thread,
    cpuSeconds: thread.cpuSeconds - (earlier.get(thread.id) ?? 0),
  }))
}

/** The first thread's CPU seconds outside the kernel. Linux estimates them from a few hundred samples a second. */
export function mainThreadUserSecondsOf(pid: number): number {
  return parseSeconds(readFileSync(`/proc/${pid}/task/${pid}/stat`, 'utf8'), USER_TIME_FIELD)
}

/** CPU seconds of a JVM's running JIT compiler threads; 0 for any other process. */
function jitSecondsOf(pid: number): number {
  return sum(listJitThreads(pid).map(({ cpuSeconds }) => cpuSeconds))
}

/** A JVM's running JIT compiler threads; none for any other process. */
export function listJitThreads(pid: number): readonly ThreadTime[] {
  return listThreads(pid).filter(({ name }) => /^C[12] Compiler/.test(name))
}

/** CPU seconds of this process's children that have exited. */
export function exitedChildrenCpuSeconds(): number {
  return parseCpuSeconds(readFileSync('/proc/self/stat', 'utf8'), CHILDREN_USER_TIME_FIELD)
}

function parseCpuSeconds(stat: string, userField = USER_TIME_FIELD): number {
  return parseSeconds(stat, userField) + parseSeconds(stat, userField + 1)
}

function parseSeconds(stat: string, field: number): number {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return Number(fields[field]) / ticksPerSecond
}

/** Whether the process is running. A zombie process counts as not running. */
export function isRunning(pid: number): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'))
  } catch {
    return false
  }
}

/** Resident memory in MB of 10^6 bytes. */
export function residentMegabytesOf(pid: number): number {
  return readMegabytes(pid, /VmRSS:\s+(\d+) kB/)
}

export async function readIdleMegabytes(pid: number, idleMs: number): Promise<number> {
  await delay(idleMs)
  return residentMegabytesOf(pid)
}

/** Returns the percentage of a core that the processes use together while the benchmark waits. */
export async function measureIdleCpu(pids: readonly number[], seconds: number): Promise<number> {
  const read = startMeter(pids)
  await delay(1000 * seconds)
  return (100 * read().cpuSeconds) / seconds
}

type Peaks = Readonly<Record<string, number>>

/** Samples figures until `work` is done, and returns the highest value of each. */
export async function watchPeaks(
  work: Promise<unknown>,
  intervalMs: number,
  sample: () => Peaks | Promise<Peaks>,
): Promise<Peaks> {
  const peaks: Record<string, number> = {}
  const ended = work.then(() => true)
  ended.catch(() => {})
  do
    for (const [name, value] of Object.entries(await sample()))
      peaks[name] = Math.max(peaks[name] ?? value, value)
  while (!(await Promise.race([ended, delay(intervalMs, false)])))
  return peaks
}

/** The highest resident memory since the process started, in MB. */
export function peakMegabytesOf(pid: number): number {
  return readMegabytes(pid, /VmHWM:\s+(\d+) kB/)
}

function readMegabytes(pid: number, field: RegExp): number {
  const match = field.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))
  return (Number(match?.[1]) * 1024) / 1e6
}

/** CPU seconds used by this process. */
export function ownCpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

/**
 * How long a process's main thread ran and how long it waited for a core. It slept for the rest of the elapsed
 * time.
 */
export interface LoopTime {
  readonly wallMs: number
  readonly runningMs: number
  /** Time that the thread was runnable but waiting for a core. */
  readonly queuedMs: number
}

/** Reads the cumulative scheduler counters. Pass two readings to `loopTimeBetween`. */
export function loopTimeOf(pid: number): LoopTime {
  const [runningNs, queuedNs] = readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')
  return {
    wallMs: performance.now(),
    runningMs: Number(runningNs) / 1e6,
    queuedMs: Number(queuedNs) / 1e6,
  }
}

export function loopTimeBetween(before: LoopTime, after: LoopTime): LoopTime {
  return {
    wallMs: after.wallMs - before.wallMs,
    runningMs: after.runningMs - before.runningMs,
    queuedMs: after.queuedMs - before.queuedMs,
  }
}

/** Returns the kernel function in which the main thread sleeps (wchan), or undefined if it is running. */
export function readWaitChannel(pid: number): string | undefined {
  const name = readFileSync(`/proc/${pid}/wchan`, 'utf8')
  return name === '0' ? undefined : name
}
