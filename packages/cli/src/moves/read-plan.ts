import { readFile } from 'node:fs/promises'
import { decodeTextFile, partitionNameOf } from '@samsa/base'
import type { ReplicaMove, PartitionAssignment } from '@samsa/client'
import { UsageError } from '../frame/usage-error.ts'
import { describeSystemError } from '../frame/system-error.ts'

export interface PlanFile {
  readonly assignments: readonly PartitionAssignment[]
  /** The replicas for which the file's `log_dirs` name a directory. */
  readonly directories: readonly ReplicaMove[]
}

/**
 * Reads a reassignment file in the format of kafka-reassign-partitions, which `samsa partition reassign -o json` also
 * prints. Rejects with `UsageError`.
 */
export async function readPlan(path: string): Promise<PlanFile> {
  const text = await readFile(path).then(decodeTextFile, (error: unknown) => {
    throw new UsageError(`cannot read ${path}: ${describeSystemError(error, 'no such file')}.`)
  })
  let content: unknown
  try {
    content = JSON.parse(text)
  } catch (error) {
    throw new UsageError(`${path} is not valid JSON: ${(error as Error).message}.`)
  }
  const { version = 1, partitions } = (content ?? {}) as Record<string, unknown>
  if (version !== 1 || !Array.isArray(partitions)) {
    throw new UsageError(
      `${path}: expected {"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2]}]}.`,
    )
  }
  const entries = partitions.map((entry, index) => parseEntry(entry, `${path}: entry ${index + 1}`))
  const assignments = entries.map(({ assignment }) => assignment)
  for (const [name, same] of Map.groupBy(assignments, partitionNameOf)) {
    if (same.length > 1) throw new UsageError(`${path} lists ${name} twice.`)
  }
  return { assignments, directories: entries.flatMap(({ directories }) => directories) }
}

function parseEntry(
  entry: unknown,
  where: string,
): { readonly assignment: PartitionAssignment; readonly directories: readonly ReplicaMove[] } {
  const fields = (entry ?? {}) as Record<string, unknown>
  const { topic, partition, replicas, log_dirs: paths } = fields
  if (typeof topic !== 'string' || !isId(partition) || !isListOf(replicas, isId))
    throw new UsageError(`${where} needs topic, partition and replicas: ${JSON.stringify(entry)}.`)
  if (replicas.length === 0 || new Set(replicas).size < replicas.length)
    throw new UsageError(`${where} needs at least one replica, and each broker only once.`)
  const assignment = { topic, partition, replicas }
  if (paths === undefined) return { assignment, directories: [] }
  if (!isListOf(paths, (it) => typeof it === 'string') || paths.length !== replicas.length)
    throw new UsageError(`${where}: log_dirs needs a path or "any" for each replica.`)
  const directories = paths
    .map((path, index) => ({ topic, partition, brokerId: replicas[index]!, path }))
    .filter(({ path }) => path !== 'any')
  return { assignment, directories }
}

function isId(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) >= 0 && (value as number) < 2 ** 31
}

function isListOf<Item>(value: unknown, isItem: (item: unknown) => item is Item): value is Item[] {
  return Array.isArray(value) && value.every((item) => isItem(item))
}
