import { BatchView, BatchWalker } from '@samsa/protocol'
import type { ReplicaAssignment } from './reassignments.ts'
import type { NodeFiles, OperatedNode } from './operated-node.ts'
import { TOPIC } from './producing.ts'

const METADATA = '__cluster_metadata-0'
/**
 * The metadata snapshot written when storage is formatted. It differs between nodes, because it contains the voter
 * set only on the initial voters.
 */
const BOOTSTRAP_SNAPSHOT = '00000000000000000000-0000000000.checkpoint'

const ascending = (one: number, other: number): number => one - other

interface StoredBatch {
  readonly baseOffset: number
  readonly nextOffset: number
  readonly bytes: Uint8Array
}

interface Replica {
  readonly node: string
  readonly batches: readonly StoredBatch[]
  readonly endOffset: number
}

/** Returns the paths of the files with this suffix by partition directory, in offset order. */
function filesOf(files: NodeFiles, suffix: string): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, string[]>()
  for (const path of files.filePaths()) {
    const [directory = '', name = ''] = path.split('/').slice(-2)
    if (!name.endsWith(suffix) || !/-\d+$/.test(directory)) continue
    const paths = found.get(directory)
    if (paths === undefined) found.set(directory, [path])
    else paths.push(path)
  }
  return found
}

function batchesIn(bytes: Uint8Array): readonly StoredBatch[] {
  const batches: StoredBatch[] = []
  const walker = new BatchWalker(bytes)
  while (walker.next()) {
    const { baseOffset, batchBytes, nextOffset } = walker.batch
    batches.push({ baseOffset, nextOffset, bytes: batchBytes })
  }
  return batches
}

/** Returns the records of a snapshot without the batch headers, whose timestamps differ between nodes. */
function contentOf(snapshot: Uint8Array): Uint8Array {
  return Buffer.concat(batchesIn(snapshot).map(({ bytes }) => new BatchView(bytes).payload))
}

function replicaOf({ files, name }: OperatedNode, paths: readonly string[]): Replica {
  const batches = paths.flatMap((path) => batchesIn(files.bytesOf(path)!))
  return { node: name, batches, endOffset: batches.at(-1)?.nextOffset ?? 0 }
}

/**
 * Checks that replicas are byte-identical in the offset range they share, including epochs and producer sequences,
 * and that metadata snapshots at the same offset have the same records. The nodes must be stopped.
 */
export function compareReplicas(nodes: readonly OperatedNode[]): void {
  const replicas = new Map<string, Replica>()
  const snapshots = new Map<string, { readonly node: string; readonly bytes: Uint8Array }>()
  for (const node of nodes) {
    const { files } = node
    for (const [partition, paths] of filesOf(files, '.log')) {
      const replica = replicaOf(node, paths)
      const known = replicas.get(partition)
      if (known === undefined) replicas.set(partition, replica)
      else compare(partition, known, replica)
    }
    for (const path of filesOf(files, '.checkpoint').get(METADATA) ?? []) {
      if (path.endsWith(BOOTSTRAP_SNAPSHOT)) continue
      const bytes = contentOf(files.bytesOf(path)!)
      const name = path.split('/').at(-1)!
      const known = snapshots.get(name)
      if (known === undefined) snapshots.set(name, { node: node.name, bytes })
      else if (Buffer.compare(known.bytes, bytes) !== 0) {
        throw new Error(`${path} differs between ${known.node} and ${node.name}`)
      }
    }
  }
}

/** Checks that each partition is stored exactly once on each of its assigned replicas, and on no other node. */
export function ensureStoredAsAssigned(
  nodes: readonly OperatedNode[],
  assignments: readonly ReplicaAssignment[],
): void {
  for (const { partition: index, replicas, topic } of assignments) {
    const partition = `${topic}-${index}`
    const holders = nodes.flatMap(({ files, id }) => {
      const paths = filesOf(files, 'partition.metadata').get(partition) ?? []
      return paths.map(() => id)
    })
    if (holders.toSorted(ascending).join() !== replicas.toSorted(ascending).join()) {
      throw new Error(
        `${partition} is assigned to ${replicas.join()}, but is stored on ${holders.join()}`,
      )
    }
  }
}

function compare(partition: string, one: Replica, other: Replica): void {
  const startOffset = Math.max(...[one, other].map(({ batches }) => batches[0]?.baseOffset ?? 0))
  const endOffset = Math.min(one.endOffset, other.endOffset)
  const isShared = ({ baseOffset, nextOffset }: StoredBatch): boolean =>
    baseOffset >= startOffset && nextOffset <= endOffset
  const [ones, others] = [one, other].map(({ batches }) => batches.filter(isShared))
  for (const [index, { baseOffset, bytes }] of ones!.entries()) {
    const twin = others![index]
    if (twin !== undefined && Buffer.compare(bytes, twin.bytes) === 0) continue
    const nodes = `${one.node} and ${other.node}`
    throw new Error(`${partition}: ${nodes} differ at offset ${baseOffset}`)
  }
  if (one.endOffset === other.endOffset || !partition.startsWith(`${TOPIC}-`)) return
  const ends = [one, other].map((replica) => `${replica.node} at ${replica.endOffset}`)
  throw new Error(`${partition} has different end offsets: ${ends.join(', ')}`)
}
