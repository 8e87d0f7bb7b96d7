/**
 * Preloaded into a node with `--import`. A timer runs once in each event loop turn, and reads the main thread's CPU
 * time. Each connection to the Unix socket in this module's query gets the figures since the previous one.
 */
import { createServer } from 'node:net'
import { type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks'
import { isMainThread } from 'node:worker_threads'

export interface Turn {
  readonly cpuMs: number
  /**
   * The part of `cpuMs` that the pauses of garbage collection took, estimated from their share of the elapsed time.
   * V8 does not report the steps of incremental marking, so only a CPU profile shows those.
   */
  readonly gcMs: number
  /** On the system's monotonic clock, which CPU profiles use too. */
  readonly startMs: number
  readonly endMs: number
}

export interface ProbeReport {
  readonly longest: Turn
  /** The share of the time in which the event loop was not waiting. */
  readonly utilization: number
}

const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6

function readCpuMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

function startProbe(path: string): void {
  const originMs = nowMs() - performance.now()
  const none = { cpuMs: 0, startMs: 0, endMs: 1 }
  const collections: PerformanceEntry[] = []
  const observer = new PerformanceObserver((list) => collections.push(...list.getEntries()))
  let last = { cpuMs: readCpuMs(), atMs: nowMs() }
  let longest = none
  let load = performance.eventLoopUtilization()
  observer.observe({ type: 'gc' })
  setInterval(() => {
    const now = { cpuMs: readCpuMs(), atMs: nowMs() }
    const cpuMs = now.cpuMs - last.cpuMs
    if (cpuMs > longest.cpuMs) longest = { cpuMs, startMs: last.atMs, endMs: now.atMs }
    last = now
  }, 1).unref()
  const report = (): ProbeReport => {
    const { cpuMs, startMs, endMs } = longest
    const pausedMs = [...collections.splice(0), ...observer.takeRecords()]
      .filter(({ startTime }) => originMs + startTime >= startMs && originMs + startTime < endMs)
      .reduce((sum, { duration }) => sum + duration, 0)
    const { utilization } = performance.eventLoopUtilization(load)
    load = performance.eventLoopUtilization()
    longest = none
    const gcMs = (cpuMs * pausedMs) / (endMs - startMs)
    return { longest: { cpuMs, gcMs, startMs, endMs }, utilization }
  }
  createServer((socket) => socket.end(JSON.stringify(report())))
    .listen(path)
    .unref()
}

if (isMainThread) startProbe(new URL(import.meta.url).searchParams.get('socket')!)
