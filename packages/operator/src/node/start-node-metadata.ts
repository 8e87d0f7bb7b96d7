import { existsSync } from 'node:fs'
import { cp, open, readdir, rename, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'

const METADATA_LOG = '__cluster_metadata-0'
/** In the root of a volume, where no node looks: a log that is not whole yet, or no longer. */
const IN_TRANSIT = 'metadata-in-transit'

/**
 * Moves the metadata log from another of `logDirs` to `target`, and resolves with where it was. A whole log is in one
 * of the two at every moment: a voter that lost it could help to elect a leader which lacks committed records. Where a
 * crash has left it in both they are equal, since no node starts before the old one is gone.
 */
export async function moveMetadataLog(
  logDirs: readonly string[],
  target: string,
): Promise<string | undefined> {
  for (const directory of logDirs) await rm(transitOf(directory), { recursive: true, force: true })
  const hasLog = (directory: string): boolean => existsSync(join(directory, METADATA_LOG))
  const [source, another] = logDirs.filter((one) => one !== target && hasLog(one))
  // Of several, the node says itself that somebody has to choose.
  if (source === undefined || another !== undefined) return undefined
  if (!hasLog(target)) await copyLog(source, target)
  await rename(join(source, METADATA_LOG), transitOf(source))
  await sync(source)
  await rm(transitOf(source), { recursive: true })
  return source
}

const transitOf = (directory: string): string => join(dirname(directory), IN_TRANSIT)

async function copyLog(source: string, target: string): Promise<void> {
  const copy = transitOf(target)
  await cp(join(source, METADATA_LOG), copy, { recursive: true })
  for (const name of await readdir(copy)) await sync(join(copy, name))
  await sync(copy)
  await rename(copy, join(target, METADATA_LOG))
  await sync(target)
}

/** Of a file or a folder. */
export async function sync(path: string): Promise<void> {
  const handle = await open(path)
  try {
    await handle.sync()
  } finally {
    await handle.close()
  }
}
