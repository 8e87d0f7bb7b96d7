import {
  type Clock,
  type Compute,
  type Disk,
  type Logger,
  type MemoryPool,
  type Random,
  Wheel,
} from '@samsa/base'
import type { Checksum, Compression } from '@samsa/protocol'
import { TailCache } from './cache/tail-cache.ts'
import { type CheckConfig, defaultCheckConfig } from './check/check-config.ts'
import { AppendLoad } from './files/append-load.ts'
import { FileShortage } from './files/file-shortage.ts'
import { FileTable } from './files/file-table.ts'
import { FullDiskLog } from './files/full-disk-log.ts'
import { Pace } from './files/pace.ts'
import { WriteBack } from './files/write-back.ts'
import { IndexPageCache } from './index/page-cache.ts'
import { JobRunner } from './job/job-runner.ts'
import { Slots } from './job/slots.ts'
import { LogMetrics } from './metrics.ts'
import { defaultLogLimits, type LogDependencies, type LogLimits } from './options.ts'
import { AppendGathering } from './partition/append-gathering.ts'

/** What the logs of one node share; made once, by `createLogEnvironment`. */
export interface LogEnvironment {
  readonly clock: Clock
  readonly compute: Compute
  /** Waits where too many files are open. */
  readonly disk: Disk
  readonly random: Random
  readonly memory: MemoryPool
  readonly checksum: Checksum
  readonly compression: Compression
  readonly logger: Logger
  readonly metrics: LogMetrics
  readonly limits: LogLimits
  readonly checks: () => CheckConfig
  readonly files: FileTable
  readonly shortage: FileShortage
  readonly fullDisks: FullDiskLog
  /** Segments that readers wait for: fewer files than stay open whatever the cap. */
  readonly openings: Slots
  readonly readPace: Pace
  /** Of files that the system sends: the peer's side of a connection is served in the same call. */
  readonly sendPace: Pace
  readonly writePace: Pace
  readonly appendLoad: AppendLoad
  readonly writeBack: WriteBack
  readonly indexPages: IndexPageCache
  readonly tailCache: TailCache
  readonly jobs: JobRunner
  readonly gathering: AppendGathering
  readonly wheel: Wheel
  /** Whether `close` of the logs closes the wheel too. */
  readonly ownsWheel: boolean
  /** For looking at batch headers in one synchronous stretch; never kept. */
  readonly headerScratch: Uint8Array
}

/** Room for the headers of one index interval at its default. */
const HEADER_SCRATCH_BYTES = 65_536

/** Side by side. More, and they close each other's files before anybody has read them. */
const OPENINGS_MAX = 64

/** A mebibyte takes 0.3 ms from the page cache, 0.5 ms into it; a disk's answer more than this. */
const SLOW_READ_MS = 2
const SLOW_WRITE_MS = 5
const SLOW_SEND_MS = 5
const READ_TURN_MS_MAX = 5
const WRITE_TURN_MS_MAX = 10
const SEND_TURN_MS_MAX = 10

export function createLogEnvironment(dependencies: LogDependencies): LogEnvironment {
  const { doors, logger } = dependencies
  const { clock, compute, random } = doors
  const limits = { ...defaultLogLimits, ...dependencies.limits }
  const wheel = dependencies.wheel ?? new Wheel(clock)
  const shortage = new FileShortage(clock, logger, () => files.evict())
  const files: FileTable = new FileTable(
    shortage.segmentDisk(doors.disk),
    logger,
    limits.openFilesMax,
  )
  const disk = shortage.patientDisk(doors.disk)
  return {
    clock,
    compute,
    disk,
    random,
    memory: dependencies.memory,
    checksum: dependencies.checksum,
    compression: dependencies.compression,
    logger,
    metrics: new LogMetrics(dependencies.metrics),
    limits,
    checks: dependencies.checks ?? (() => defaultCheckConfig),
    files,
    shortage,
    fullDisks: new FullDiskLog(clock, logger),
    openings: new Slots(() => OPENINGS_MAX),
    readPace: new Pace(clock, SLOW_READ_MS, READ_TURN_MS_MAX),
    sendPace: new Pace(clock, SLOW_SEND_MS, SEND_TURN_MS_MAX),
    writePace: new Pace(clock, SLOW_WRITE_MS, WRITE_TURN_MS_MAX),
    appendLoad: new AppendLoad(clock),
    writeBack: new WriteBack(disk, files),
    indexPages: new IndexPageCache(disk, limits.indexCacheBytesMax),
    tailCache: new TailCache(limits.tailCacheBytesMax, (callback) => {
      if (!wheel.isClosed) wheel.schedule(clock.monotonicMs() + limits.tailCacheIdleMsMax, callback)
    }),
    jobs: new JobRunner(clock),
    gathering: new AppendGathering(clock, limits.gatheredBytesMax),
    wheel,
    ownsWheel: dependencies.wheel === undefined,
    headerScratch: new Uint8Array(HEADER_SCRATCH_BYTES),
  }
}
