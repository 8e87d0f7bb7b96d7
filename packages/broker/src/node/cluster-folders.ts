import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseStoredVoters } from '@samsa/raft'

/** Where a node has its data, in the folder of a cluster that is on one machine. */
export function nodeFolderIn(folder: string, id: number): string {
  return join(folder, `node-${id}`)
}

/**
 * Of how many nodes the data there are: one has them in the folder itself, several in a folder each; 0 for none.
 * A node whose folder was removed counts, since the others remember it as a voter.
 */
export function nodesIn(folder: string): number {
  if (isFormatted(folder)) return 1
  const ids = formattedIds(folder)
  const voters = Math.max(0, ...ids.map((id) => votersKnownIn(nodeFolderIn(folder, id))))
  const count = voters > 0 ? voters : Math.max(0, ...ids)
  return count > 1 ? count : 0
}

/** With how many static voters the node of that folder last ran; 0 where that is not known. */
export function votersKnownIn(nodeFolder: string): number {
  const path = join(nodeFolder, '__cluster_metadata-0', 'quorum-state')
  try {
    return parseStoredVoters(readFileSync(path, 'utf8'), path).length
  } catch {
    // The node says what is wrong with its files when it starts.
    return 0
  }
}

function formattedIds(folder: string): readonly number[] {
  try {
    return readdirSync(folder)
      .filter((name) => /^node-\d+$/.test(name) && isFormatted(join(folder, name)))
      .map((name) => Number(name.slice('node-'.length)))
  } catch {
    // Formatting makes the folder, or says why it cannot.
    return []
  }
}

function isFormatted(path: string): boolean {
  return existsSync(join(path, 'meta.properties'))
}
