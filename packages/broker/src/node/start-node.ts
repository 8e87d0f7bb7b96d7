import { createMemoryPool, createMetrics, Wheel } from '@samsa/base'
import type { Clock, Doors, Logger, LogLevel, MemoryPool, Metrics } from '@samsa/base'
import type { BatchTools } from '@samsa/protocol'
import type { StaticConfig } from '@samsa/config'
import type { ProcessStats } from '../metrics/process-facts.ts'
import type { Interceptor } from '@samsa/network'
import { locateDirectories } from './locate-directories.ts'
import { NodeAssembly } from './node-assembly.ts'
import type { RunningNode } from './running-node.ts'

/** What a node is made of besides its configuration. */
export interface StartNodeOptions {
  readonly config: StaticConfig
  readonly doors: Doors
  readonly logger: Logger
  /** Of those in `loggerNames` that begin at another level than `logger`. */
  readonly loggerLevels?: ReadonlyMap<string, LogLevel> | undefined
  readonly tools: BatchTools
  readonly metrics?: Metrics
  /** Where frames and reads live; a test gives a poisoning one and looks at what is left in it. */
  readonly memory?: MemoryPool
  /** Files of logs that may be open, where the process allows fewer than `samsa.open.files.max`. */
  readonly openFilesMax?: number
  /** Where the port of `samsa.http.address` is taken the node warns, and does without. */
  readonly mayLackHttp?: boolean
  /** Of the process, for `samsa.http.address`; without it the page of metrics has none of that. */
  readonly processStats?: ProcessStats
  /** For tests of clients: answers in place of handlers, or after them. */
  readonly intercept?: Interceptor | undefined
  /** Ends what the doors hold open, as the last step of a stop. */
  readonly closeDoors?: () => Promise<void>
  /**
   * Gives the start up: a node may wait for others for as long as they like. What it does by itself it still
   * does, the recovery of a log for example; then all is closed, and `startNode` rejects with the signal's reason.
   */
  readonly signal?: AbortSignal | undefined
}

/**
 * Starts a node on formatted log directories: locks and reads them, joins the metadata quorum, and as a
 * broker loads its partitions, registers and opens for clients. Resolves when it serves. On failure everything
 * that was opened is closed again; rejects with a `BrokerError` of one sentence (`LogDirectoryUnformattedError`,
 * `DiskError` DISK_LOCKED, `NetError` NET_ADDRESS_IN_USE, `FeatureLevelError`, …).
 */
export async function startNode(options: StartNodeOptions): Promise<RunningNode> {
  const { doors, logger, tools } = options
  const config = await locateDirectories(doors.disk, options.config)
  const wheel = new Wheel(doors.clock)
  const assembly = new NodeAssembly({
    config,
    doors,
    logger,
    loggerLevels: options.loggerLevels ?? new Map(),
    tools,
    metrics: options.metrics ?? createMetrics(),
    memory: options.memory ?? createMemoryPool({ later: laterBy(wheel, doors.clock) }),
    wheel,
    openFilesMax: options.openFilesMax ?? Infinity,
    intercept: options.intercept,
    mayLackHttp: options.mayLackHttp ?? false,
    processStats: options.processStats,
    closeDoors: options.closeDoors ?? (() => Promise.resolve()),
  })
  try {
    await assembly.start(options.signal)
  } catch (error) {
    await assembly.abandon()
    throw error
  }
  return assembly
}

/** Once the node stops nothing is put off any more. */
function laterBy(wheel: Wheel, clock: Clock): (delayMs: number, callback: () => void) => void {
  return (delayMs, callback) => {
    if (!wheel.isClosed) wheel.schedule(clock.monotonicMs() + delayMs, callback)
  }
}
