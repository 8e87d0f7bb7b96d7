import { existsSync } from 'node:fs'
import { cp, open, readdir, rename, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'

const METADATA_LOG = '__cluster_metadata-0'
/**
 * The temporary directory for a metadata log that is being copied or deleted. It is in the volume's root, outside
 * the log directory, so the node never reads it.
 */
const IN_TRANSIT = 'metadata-in-transit'

/**
 * Moves the metadata log to the target directory from another log directory, and returns its previous directory. A
 * complete log exists in one of the two at all times, because a voter that lost it could help elect a leader that
 * lacks committed records. If a crash leaves it in both, the copies are identical, since the node never starts
 * before the old one is deleted.
 */
export async function moveMetadataLog(
  logDirs: readonly string[],
  target: string,
): Promise<string | undefined> {
  for (const directory of logDirs) await rm(transitOf(directory), { recursive: true, force: true })
  const hasLog = (directory: string): boolean => existsSync(join(directory, METADATA_LOG))
  const [source, another] = logDirs.filter((one) => one !== target && hasLog(one))
  // If several other directories have a metadata log, do nothing: the node reports the conflict when it starts.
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

/** Fsyncs a file or directory. */
export async function sync(path: string): Promise<void> {
  const handle = await open(path)
  try {
    await handle.sync()
  } finally {
    await handle.close()
  }
}
