/** Finds the clusters of a `KafkaMirrorMaker2`, which v1 has in place and v1beta2 refers to by alias. */
import type {
  KafkaMirrorMaker2,
  MirrorClusterSpec,
  MirrorMakerSpec,
  MirrorSpec,
} from '../resources/mirror-maker.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'

/** A part of the resource, with its path for messages. */
interface Located<Spec> {
  readonly spec: Spec
  readonly path: string
}

export type MirrorCluster = Located<MirrorClusterSpec>

export interface Mirror extends Located<MirrorSpec> {
  readonly source: MirrorCluster
  readonly target: MirrorCluster
}

export interface MirrorLayout {
  readonly spec: MirrorMakerSpec
  /** The cluster that the workers belong to, and write every record to. */
  readonly home: MirrorCluster
  readonly mirrors: readonly Mirror[]
}

/** Throws `InvalidResourceError`. */
export function readLayout({ spec }: KafkaMirrorMaker2): MirrorLayout {
  if (spec?.mirrors === undefined)
    throw new InvalidResourceError('spec.mirrors is missing. Add it, and spec.target.')
  const home = spec.target
    ? { spec: spec.target, path: 'spec.target' }
    : findCluster(spec, 'spec.target', 'spec.connectCluster', spec.connectCluster)
  const mirrors = spec.mirrors.map((mirror, index): Mirror => {
    const path = `spec.mirrors[${index}]`
    const source = mirror.source
      ? { spec: mirror.source, path: `${path}.source` }
      : findCluster(spec, `${path}.source`, `${path}.sourceCluster`, mirror.sourceCluster)
    return {
      spec: mirror,
      path,
      source,
      target: findTarget(spec, home, path, mirror.targetCluster),
    }
  })
  checkAliases(home, mirrors)
  return { spec, home, mirrors }
}

/** `field` is the one of v1, and `reference` the one of v1beta2 that has the alias. */
function findCluster(
  { clusters = [] }: MirrorMakerSpec,
  field: string,
  reference: string,
  alias: string | undefined,
): MirrorCluster {
  if (alias === undefined)
    throw new InvalidResourceError(`${field} is missing. Add it, or ${reference} in v1beta2.`)
  const found = clusters.flatMap((spec, index) =>
    spec.alias === alias ? [{ spec, path: `spec.clusters[${index}]` }] : [],
  )
  if (found.length === 1) return found[0]!
  throw new InvalidResourceError(
    `${reference} is ${alias}, so exactly one cluster in spec.clusters must have that alias, not ${found.length}.`,
  )
}

/** Strimzi 0.45 lets a mirror know the workers' cluster under a second alias. */
function findTarget(
  spec: MirrorMakerSpec,
  home: MirrorCluster,
  path: string,
  alias: string | undefined,
): MirrorCluster {
  if (alias === undefined || alias === home.spec.alias) return home
  const target = findCluster(spec, 'spec.target', `${path}.targetCluster`, alias)
  if (target.spec.bootstrapServers === home.spec.bootstrapServers) return target
  throw new InvalidResourceError(
    `${path}.targetCluster is ${alias}, but the workers can write only to ${home.spec.alias}. Use another KafkaMirrorMaker2 for each target.`,
  )
}

/** An alias is part of the names of connectors, topics and secret files, and is how a mirror detects a loop. */
function checkAliases(home: MirrorCluster, mirrors: readonly Mirror[]): void {
  const paths = new Map([[home.spec.alias, home.path]])
  for (const { source, target, path } of mirrors) {
    if (source.path === target.path) {
      throw new InvalidResourceError(
        `${path} mirrors ${source.spec.alias} to itself. Change its sourceCluster.`,
      )
    }
    for (const { spec, path: own } of [source, target]) {
      const other = paths.get(spec.alias) ?? own
      if (other !== own) {
        throw new InvalidResourceError(
          `${other} and ${own} have the same alias, ${spec.alias}. Change one of them.`,
        )
      }
      paths.set(spec.alias, own)
    }
  }
}
