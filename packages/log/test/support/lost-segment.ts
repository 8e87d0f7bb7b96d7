import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { repairPartition } from '@samsa/log/inspect'
import type { LogConfig } from '../../src/config.ts'
import { batchOf, sequenced } from './batches.ts'
import { assignmentsOf, config, type Directories } from './directories.ts'
import { append } from './log-calls.ts'
import { readCommitted } from './transactions.ts'

export const SEGMENT = '00000000000000000001.log'
export const lostBatch = (): Uint8Array => sequenced(1, 1, { seed: 1 })
export const inNextEpoch = (seed: number): Uint8Array => sequenced(0, 1, { seed, producerEpoch: 1 })

export const repair = ({ fixture, paths }: Directories): Promise<unknown> =>
  repairPartition(fixture.dependencies, paths[0]!, 't-0')

function deleteSnapshots(path: string): void {
  for (const name of readdirSync(path)) if (name.endsWith('.snapshot')) rmSync(join(path, name))
}

/** Writes the offsets 0 to 2 and loses offset 1. Returns functions that restore its segment and undo that. */
export async function loseSegment(
  directories: Directories,
  cause: string,
  last: Uint8Array = batchOf(),
  lost: Uint8Array = lostBatch(),
): Promise<{ restore: () => void; undo: () => void }> {
  const manager = await directories.open()
  const log = await directories.make(manager)
  await append(log, sequenced(0))
  await log.flush('flush')
  const manifestPath = join(log.path, 'segment-manifest')
  const manifest = readFileSync(manifestPath)
  for (const batch of [lost, last]) {
    await log.roll()
    await append(log, batch)
  }
  await log.flush('flush')
  await (cause === 'a power failure' ? manager.abandon() : manager.close())
  const path = join(log.path, SEGMENT)
  const backup = readFileSync(path)
  rmSync(path)
  if (cause === 'a power failure') writeFileSync(manifestPath, manifest)
  if (cause === 'a repair') await repair(directories)
  if (cause === 'the loss of the snapshots') deleteSnapshots(log.path)
  return { restore: () => writeFileSync(path, backup), undo: () => rmSync(path) }
}

/** Starts, appends the batches, stops, and returns the offsets in the log. */
export async function run(
  { fixture, paths }: Directories,
  batches: readonly Uint8Array[] = [],
  stop: 'close' | 'abandon' = 'close',
  topicConfig: LogConfig = config,
): Promise<number[]> {
  const manager = await fixture.openManager({ directories: paths })
  try {
    await manager.load(() => topicConfig, assignmentsOf())
    const log = manager.get('t', 0)!
    for (const batch of batches) await append(log, batch)
    return await readCommitted(log, 0, log.logEndOffset)
  } finally {
    await manager[stop]()
  }
}
