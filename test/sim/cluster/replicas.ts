import { BatchView, BatchWalker } from '@samsa/protocol'
import type { SimVolume } from '@samsa/testkit'
import type { ClusterNode } from './cluster-node.ts'
import { TOPIC } from './producing.ts'

const METADATA = '__cluster_metadata-0'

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

/** Paths of files by the partition's folder, those of a log in their order. */
function filesOf(volume: SimVolume, suffix: string): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, string[]>()
  for (const path of volume.filePaths()) {
    const [folder = '', name = ''] = path.split('/').slice(-2)
    if (!name.endsWith(suffix) || !/-\d+$/.test(folder)) continue
    const paths = found.get(folder)
    if (paths === undefined) found.set(folder, [path])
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

/** All records of a snapshot. Its batches say when they were written, which differs between nodes. */
function contentOf(snapshot: Uint8Array): Uint8Array {
  return Buffer.concat(batchesIn(snapshot).map(({ bytes }) => new BatchView(bytes).payload))
}

function replicaOf({ host, name }: ClusterNode, paths: readonly string[]): Replica {
  const batches = paths.flatMap((path) => batchesIn(host.volume.bytesOf(path)!))
  return { node: name, batches, endOffset: batches.at(-1)?.nextOffset ?? 0 }
}

/**
 * All that two nodes both have of a partition is the same to the byte, epochs and producers' sequences too,
 * and snapshots of the same metadata have the same records. Only for nodes that have stopped.
 */
export function compareReplicas(nodes: readonly ClusterNode[]): void {
  const replicas = new Map<string, Replica>()
  const snapshots = new Map<string, { readonly node: string; readonly bytes: Uint8Array }>()
  for (const node of nodes) {
    const { volume } = node.host
    for (const [partition, paths] of filesOf(volume, '.log')) {
      const replica = replicaOf(node, paths)
      const known = replicas.get(partition)
      if (known === undefined) replicas.set(partition, replica)
      else compare(partition, known, replica)
    }
    for (const path of filesOf(volume, '.checkpoint').get(METADATA) ?? []) {
      const bytes = contentOf(volume.bytesOf(path)!)
      const known = snapshots.get(path)
      if (known === undefined) snapshots.set(path, { node: node.name, bytes })
      else if (Buffer.compare(known.bytes, bytes) !== 0) {
        throw new Error(`${path} differs between ${known.node} and ${node.name}`)
      }
    }
  }
}

/** Each partition lies on the nodes that are its replicas, once, and on no other. */
export function ensurePlaced(
  nodes: readonly ClusterNode[],
  assignment: ReadonlyMap<string, readonly number[]>,
): void {
  for (const [partition, replicas] of assignment) {
    const holders = nodes.flatMap(({ host, id }) => {
      const paths = filesOf(host.volume, 'partition.metadata').get(partition) ?? []
      return paths.map(() => id)
    })
    if (holders.join() !== replicas.toSorted((one, other) => one - other).join()) {
      throw new Error(`${partition} belongs on ${replicas.join()}, and lies on ${holders.join()}`)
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
  throw new Error(`${partition} ends on ${ends.join(', on ')}`)
}
