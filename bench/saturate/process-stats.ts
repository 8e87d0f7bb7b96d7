import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

const ticksPerSecond = Number(execFileSync('getconf', ['CLK_TCK'], { encoding: 'utf8' }))

/** CPU seconds, user and system, that a process and all its threads have used (Linux). */
export function cpuSecondsOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond
}

/** False also for a process that has ended and waits for its parent. */
export function isRunning(pid: number): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'))
  } catch {
    return false
  }
}

/** Resident memory in MB of 10^6 bytes. */
export function residentMegabytesOf(pid: number): number {
  const match = /VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))
  return (Number(match?.[1]) * 1024) / 1e6
}

/** CPU seconds of this very process. */
export function ownCpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

/** Where the time of a process's main thread went; for the rest of it the thread slept. */
export interface LoopTime {
  readonly wallMs: number
  readonly runningMs: number
  /** Ready to run while others had the cores. */
  readonly queuedMs: number
}

/** Counters that only mean something to `loopTimeBetween`. */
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

/** The function of the kernel in which the main thread sleeps; undefined while it runs. */
export function sleepingPlaceOf(pid: number): string | undefined {
  const name = readFileSync(`/proc/${pid}/wchan`, 'utf8')
  return name === '0' ? undefined : name
}
