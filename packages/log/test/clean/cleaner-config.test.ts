import type { Compute, ComputeTask } from '@samsa/base'
import { type CleanerConfig, defaultCleanerConfig, type LogManager } from '@samsa/log'
import { expect, test } from 'vitest'
import type { BatchesInput } from '../../src/clean/cleaner-tasks.ts'
import type { Log } from '../../src/partition/log.ts'
import { compactedConfig, logOf, write } from '../support/compacted.ts'
import { formatted } from '../support/formatted.ts'
import type { LogFixture } from '../support/log-fixture.ts'

/** Records the inputs of the cleaner's tasks, and can delay the tasks. */
class WatchedCompute implements Compute {
  readonly #below: Compute
  readonly tasks: { readonly name: string; readonly bytes: number; readonly mapBytes: number }[]
  #gate: Promise<void> | undefined

  constructor(below: Compute) {
    this.#below = below
    this.tasks = []
    this.#gate = undefined
  }

  shouldOffload(): boolean {
    return this.#below.shouldOffload()
  }

  /** Blocks the log cleaner's tasks until the returned function is called. */
  hold(): () => void {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#gate = promise
    return resolve
  }

  async run<Input, Output>(task: ComputeTask<Input, Output>, input: Input): Promise<Output> {
    const { batchesBytes, map } = input as BatchesInput
    this.tasks.push({ name: task.name, bytes: batchesBytes, mapBytes: map.byteLength })
    await this.#gate
    return this.#below.run(task, input)
  }
}

interface Watched {
  readonly manager: LogManager
  readonly compute: WatchedCompute
  readonly set: (change: Partial<CleanerConfig>) => void
}

async function watched(fixture: LogFixture, first: Partial<CleanerConfig> = {}): Promise<Watched> {
  const { doors } = fixture.dependencies
  const compute = new WatchedCompute(doors.compute)
  let config = { ...defaultCleanerConfig, backoffMs: 3_600_000, ...first }
  const manager = await fixture.openManager({
    doors: { ...doors, compute },
    cleaner: () => config,
  })
  await manager.load(() => compactedConfig)
  manager.start({ brokerEpoch: () => 1, highWatermark: (log) => log.logEndOffset })
  const set = (change: Partial<CleanerConfig>): void => {
    config = { ...config, ...change }
  }
  return { manager, compute, set }
}

/** Appends `count` records with distinct keys, and rolls the segment. */
async function dirty(manager: LogManager, count: number, partition: number = 0): Promise<void> {
  const log = await logOf(manager, { segmentBytes: 100_000 }, partition)
  for (let at = 0; at < count; at += 50) {
    await write(
      log,
      Array.from({ length: 50 }, (_, index) => `${log.logEndOffset} ${index}`),
    )
  }
  await log.roll()
}

test.for([true, false])('log.cleaner.enable=%s', async (isEnabled) => {
  await using fixture = await formatted()
  const { manager, compute } = await watched(fixture, { isEnabled, backoffMs: 1 })
  await dirty(manager, 50)
  // With the log cleaner disabled there is no event to wait for, so let 200 backoff periods pass before checking
  // that it never ran.
  for (let turn = 0; !isEnabled && turn < 200; turn += 1) {
    await new Promise<void>((resolve) => fixture.clock.setTimer(1, resolve))
  }
  await expect.poll(() => compute.tasks.length > 0).toBe(isEnabled)
})

test('log.cleaner.dedupe.buffer.size limits the offset map, and so the range of one cleaning', async () => {
  await using fixture = await formatted()
  const { manager, compute, set } = await watched(fixture)
  set({ dedupeBufferBytes: 3200 })
  await dirty(manager, 400)
  await manager.runCleaner()
  expect(Math.max(...compute.tasks.map(({ mapBytes }) => mapBytes))).toBeLessThanOrEqual(3200)
  const cleanings = (): number =>
    fixture.logger.lines.filter((line) => line.endsWith('log cleaned')).length
  expect(cleanings()).toBe(3)
  set({ dedupeBufferBytes: 32_000 })
  await dirty(manager, 400)
  await manager.runCleaner()
  expect(cleanings()).toBe(4)
})

test('log.cleaner.io.buffer.load.factor sets how full the offset map may get', async () => {
  await using fixture = await formatted()
  const { manager, set } = await watched(fixture)
  const partsOf = async (loadFactor: number): Promise<number> => {
    set({ dedupeBufferBytes: 64 + 16 * 400, loadFactor })
    fixture.logger.lines.length = 0
    await dirty(manager, 300)
    await manager.runCleaner()
    return fixture.logger.lines.filter((line) => line.endsWith('log cleaned')).length
  }
  expect(await partsOf(0.25)).toBe(3)
  expect(await partsOf(0.75)).toBe(1)
})

test('log.cleaner.io.buffer.size limits the read size, shared by all log.cleaner.threads', async () => {
  await using fixture = await formatted()
  const { manager, compute, set } = await watched(fixture)
  const largestOf = async (change: Partial<CleanerConfig>): Promise<number> => {
    set(change)
    compute.tasks.length = 0
    await dirty(manager, 3000)
    await manager.runCleaner()
    return Math.max(...compute.tasks.map(({ bytes }) => bytes))
  }
  expect(await largestOf({ ioBufferBytes: 40_000 })).toBeLessThanOrEqual(13_400)
  expect(await largestOf({ threads: 2 })).toBeLessThanOrEqual(6700)
  expect(await largestOf({ ioBufferBytes: 400_000 })).toBeGreaterThan(13_400)
})

test('log.cleaner.threads sets how many logs are cleaned at once, and a change applies immediately', async () => {
  await using fixture = await formatted()
  const { manager, compute, set } = await watched(fixture)
  for (let partition = 0; partition < 3; partition += 1) await dirty(manager, 50, partition)
  const logs = [...manager.all()] as Log[]
  const becomes = async (count: number, isCounted: (log: Log) => boolean): Promise<void> => {
    await expect.poll(() => logs.filter(isCounted).length).toBe(count)
  }
  const letGo = compute.hold()
  manager.wakeCleaner()
  await becomes(1, (log) => log.isBeingCleaned)
  set({ threads: 2 })
  manager.wakeCleaner()
  await becomes(2, (log) => log.isBeingCleaned)
  letGo()
  await becomes(3, (log) => log.core.firstDirtyOffset === 50)
})
