import { offset, type Offset } from '@samsa/base'
import { type CleanerConfig, defaultCleanerConfig, defaultLogConfig } from '@samsa/log'
import type { LogConfig, LogManager } from '@samsa/log'
import { BatchBuilder, type BatchFields, BatchWalker, records } from '@samsa/protocol'
import type { Log } from '../../src/partition/log.ts'
import { append, readAll } from './log-calls.ts'
import { TOPIC_ID, tools, type LogFixture } from './log-fixture.ts'

/** Config for a compacted test log, in which a segment holds about three batches of a few small records. */
export const compactedConfig: LogConfig = {
  ...defaultLogConfig,
  isCompacted: true,
  isDeleted: false,
  segmentBytes: 300,
  indexIntervalBytes: 50,
  retentionMs: -1,
  minCleanableDirtyRatio: 0,
  fileDeleteDelayMs: 1,
}

export interface CompactedOptions {
  readonly config?: Partial<LogConfig>
  readonly cleaner?: Partial<CleanerConfig>
  readonly highWatermark?: (end: Offset) => number
  /** The log directories. Defaults to the test fixture's own directory. */
  readonly directories?: readonly string[]
}

/** Opens a log manager that cleans only on request. */
export async function openCompacted(
  fixture: LogFixture,
  options: CompactedOptions = {},
): Promise<LogManager> {
  const { highWatermark = (end) => end, directories } = options
  const cleaner = { ...defaultCleanerConfig, isEnabled: false, ...options.cleaner }
  const manager = await fixture.openManager({
    cleaner: () => cleaner,
    ...(directories && { directories }),
  })
  await manager.load(() => ({ ...compactedConfig, ...options.config }))
  manager.start({
    brokerEpoch: () => 1,
    highWatermark: (log) => offset(highWatermark(log.logEndOffset)),
  })
  return manager
}

export async function logOf(
  manager: LogManager,
  config: Partial<LogConfig> = {},
  partition: number = 0,
): Promise<Log> {
  const whole = { ...compactedConfig, ...config }
  return (await manager.getOrCreate('t', TOPIC_ID, partition, whole)) as Log
}

/** Appends a batch with these keys. A key that ends in `!` is a tombstone. */
export async function write(
  log: Log,
  keys: readonly string[],
  fields: BatchFields & { readonly timestamp?: number } = {},
): Promise<number> {
  const { timestamp = 1000, ...rest } = fields
  const builder = new BatchBuilder(tools, rest)
  for (const key of keys) {
    const isTombstone = key.endsWith('!')
    const value = isTombstone ? null : Buffer.from(`${key}${log.logEndOffset}`)
    builder.append({ key: Buffer.from(key.replace('!', '')), value, timestamp })
  }
  const { errorCode, baseOffset } = await append(log, builder.build())
  if (errorCode !== 0) throw new Error(`append returned ${errorCode}`)
  return baseOffset
}

/** Returns the log's content as a list of `offset key` strings per batch. */
export async function contentOf(log: Log): Promise<string[][]> {
  const batches: string[][] = []
  const walker = new BatchWalker(await readAll(log, log.logStartOffset))
  while (walker.next()) {
    const found = [...records(walker.batch, tools.compression)]
    batches.push(
      found.map(({ offset: at, key, value }) => {
        return `${at} ${Buffer.from(key!).toString()}${value === null ? '!' : ''}`
      }),
    )
  }
  return batches
}
