import { posix } from 'node:path'
import { Simulation } from '@samsa/testkit'
import { type Change, damages } from './damages.ts'
import type { FileKind } from './file-kind.ts'
import { metadataKinds } from './metadata-kinds.table.ts'
import { partitionKinds } from './partition-kinds.table.ts'
import type { StoppedCluster } from './stopped-cluster.ts'

export const fileKinds: readonly FileKind[] = [...partitionKinds, ...metadataKinds]

/**
 * `intact`: clients read everything. `reported`: `samsa status` names what is lost. `refused`: the node does not
 * start. `samsa log verify` fails whenever something is lost.
 */
export type Outcome = 'intact' | 'reported' | 'refused'

export interface DamageCase {
  /** Identifies the case, such as `single clean plain-0 *.log delete first`. */
  readonly name: string
  readonly cluster: StoppedCluster
  readonly kind: FileKind
  readonly damage: string
  readonly directory: string
  readonly changes: readonly Change[]
}

/** A case that has a cluster and checks of its own. */
export interface RunnableCase {
  readonly name: string
  readonly kind: string
  readonly damage: string
  /** Rejects if a guarantee is broken. */
  run(say?: (line: string) => void): Promise<Outcome>
}

/** Lists every damage to every kind of file of node 1. Throws if the node has a file of no known kind. */
export function listCases(
  cluster: StoppedCluster,
  seed: number,
  kinds: readonly FileKind[] = fileKinds,
): DamageCase[] {
  const paths = [...cluster.files.keys()]
  const unknown = paths.filter(
    (path) =>
      ![...fileKinds, ...kinds].some(
        (kind) => kind.isCombination !== true && kind.pattern.test(path),
      ),
  )
  if (unknown.length > 0) throw new Error(`add a file kind for ${unknown.join(', ')}`)
  return kinds.flatMap((kind) => {
    if (kind.isAfterLoss !== cluster.isAfterLoss) return []
    const matching = paths.filter((path) => kind.pattern.test(path))
    return [...Map.groupBy(matching, (path) => posix.dirname(path)).values()].flatMap((group) =>
      listDamages(cluster, kind, group, seed),
    )
  })
}

function listDamages(
  cluster: StoppedCluster,
  kind: FileKind,
  paths: readonly string[],
  seed: number,
): DamageCase[] {
  const { files, role, stop } = cluster
  const directory = posix.dirname(paths[0]!)
  const unitOf = (path: string): string => kind.pattern.exec(path)!.groups?.['unit'] ?? path
  const units = [...Map.groupBy(paths, unitOf).values()]
  const backup = new Map(
    [...cluster.backup].filter(
      ([path]) => posix.dirname(path) === directory && kind.pattern.test(path),
    ),
  )
  const isChange = ([path, bytes]: Change): boolean =>
    bytes === undefined || !files.has(path) || Buffer.compare(bytes, files.get(path)!) !== 0
  const simulation = new Simulation({ seed })
  return damages.flatMap((damage) => {
    if (!(kind.damages?.includes(damage.name) ?? damage.isOptional !== true)) return []
    const name = `${role} ${stop} ${posix.basename(directory)} ${kind.name} ${damage.name}`
    const random = simulation.random(name)
    const changes = damage.changes({ units, files, backup, random }).filter(isChange)
    if (changes.length === 0) return []
    return { name, cluster, kind, damage: damage.name, directory, changes }
  })
}
