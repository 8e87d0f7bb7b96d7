import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseStoredVoters } from '@samsa/raft'

/** The data directory of one node in a local multi-node cluster. */
export function nodeDirectoryIn(directory: string, id: number): string {
  return join(directory, `node-${id}`)
}

/**
 * Number of nodes whose data is in a directory; 0 if none. A single node uses the directory itself, and several
 * nodes use one subdirectory each. A node whose subdirectory was removed still counts, because the others list it
 * as a voter.
 */
export function countNodesIn(directory: string): number {
  if (isFormatted(directory)) return 1
  const ids = formattedIds(directory)
  const voters = Math.max(0, ...ids.map((id) => countStoredVoters(nodeDirectoryIn(directory, id))))
  const count = voters > 0 ? voters : Math.max(0, ...ids)
  return count > 1 ? count : 0
}

/** Number of static voters in the node's `quorum-state` file; 0 if unknown. */
export function countStoredVoters(nodeDirectory: string): number {
  const path = join(nodeDirectory, '__cluster_metadata-0', 'quorum-state')
  try {
    return parseStoredVoters(readFileSync(path, 'utf8'), path).length
  } catch {
    // Ignore an unreadable `quorum-state` file here: the node reports it when it starts.
    return 0
  }
}

function formattedIds(directory: string): readonly number[] {
  try {
    return readdirSync(directory)
      .filter((name) => /^node-\d+$/.test(name) && isFormatted(join(directory, name)))
      .map((name) => Number(name.slice('node-'.length)))
  } catch {
    // If the directory cannot be listed, formatting will later create it or report the error.
    return []
  }
}

function isFormatted(path: string): boolean {
  return existsSync(join(path, 'meta.properties'))
}
