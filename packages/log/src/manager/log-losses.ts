import { type Logger, offset } from '@samsa/base'
import { partitionOfDirectoryName } from '../files/names.ts'
import type { LogLoss, PartitionPlaces } from '../types.ts'
import { checkpointedEnd } from './directory-checkpoints.ts'
import type { LoadedDirectory } from './load-directory.ts'
import type { PartitionMap } from './partition-map.ts'

const NAMES_LOGGED_MAX = 20

/** Compares the loaded logs with the checkpoints that the last run left. */
export function findLosses(
  loaded: readonly LoadedDirectory[],
  logs: PartitionMap,
  places: PartitionPlaces,
  isDirectoryMissing: boolean,
): readonly LogLoss[] {
  const expected = new Map(loaded.map((it) => [it.state, expectedEnds(it)]))
  const all = [...expected.values()]
  const losses: LogLoss[] = []
  for (const name of new Set(all.flatMap((ends) => [...ends.keys()]))) {
    const named = partitionOfDirectoryName(name)
    const placed = named && places.byName(named.topic, named.partition)
    if (named === undefined || placed === undefined || logs.rivalsOf(name).length > 0) continue
    const log = logs.get(named.topic, named.partition)
    const isDirectoryHere = loaded.some(({ state }) => state.id === placed.directoryId)
    if (log === undefined && isDirectoryMissing && !isDirectoryHere) continue
    // Other directories only count for a folder that was removed or moved by hand.
    const own = log && expected.get(log.core.identity.directory)?.get(name)
    const end = own ?? Math.max(...all.map((ends) => ends.get(name) ?? 0))
    if (end <= (log?.logEndOffset ?? 0)) continue
    losses.push({ ...named, expectedEndOffset: offset(end), logEndOffset: log?.logEndOffset })
  }
  return losses
}

function expectedEnds({ checkpoints, spare }: LoadedDirectory): ReadonlyMap<string, number> {
  const names = [...checkpoints.recoveryPoints.keys(), ...checkpoints.highWatermarks.keys()]
  const ends = new Map(names.map((name) => [name, checkpointedEnd(checkpoints, name)]))
  // These entries describe a deleted topic of the same name.
  for (const { name } of spare.unknown) ends.delete(name)
  return ends
}

export function logLosses(logger: Logger, losses: readonly LogLoss[]): void {
  if (losses.length === 0) return
  const partitions = losses.slice(0, NAMES_LOGGED_MAX).map((loss) => {
    const found = loss.logEndOffset === undefined ? 'no folder' : `ends at ${loss.logEndOffset}`
    return `${loss.topic}-${loss.partition} (${found}, expected ${loss.expectedEndOffset})`
  })
  const message =
    'partitions have lost records since this node last ran. A partition with other replicas is copied from ' +
    'them. For one without, stop the node before clients write to it and restore its folder from a backup'
  logger.log('error', message, { count: losses.length, partitions: partitions.join(', ') })
}
