import { ConfigError, parseConfig, type Properties } from '@samsa/connect/api'
import { compileTopicFilter } from '../flow/filters.ts'
import { topicKeys } from '../flow/keys.table.ts'
import { keepsNames, type PlannedFlow, sharesAddress } from './planned-flow.ts'

/**
 * Returns an error message if the flows could copy records in an endless loop, such as A->B->A.
 * DefaultReplicationPolicy prevents that with topic prefixes. With IdentityReplicationPolicy, a cycle of flows is
 * accepted only if two of them provably have no topic in common.
 */
export function findLoop(flows: readonly PlannedFlow[]): string | undefined {
  const inPlace = flows.find(
    ({ config }) =>
      keepsNames(config) &&
      !config['transforms'] &&
      sharesAddress(
        config['source.cluster.bootstrap.servers'],
        config['target.cluster.bootstrap.servers'],
      ),
  )
  if (inPlace !== undefined)
    return `${inPlace.source} and ${inPlace.target} have the same address, so each topic would be copied into itself. Correct their bootstrap.servers.`
  const circle = flows
    .values()
    .map((flow) => findCircle(flows, [flow]))
    .find((found) => found !== undefined)
  if (circle === undefined) return undefined
  return (
    `${circle.map(({ source, target }) => `${source}->${target}`).join(' and ')} may copy the same topics. Topics keep their names, so their records would go round for ever. ` +
    `Use the default replication policy, or give the flows topics that start differently, or repeat the topics of one in topics.exclude of the other.`
  )
}

function findCircle(
  flows: readonly PlannedFlow[],
  path: readonly PlannedFlow[],
): readonly PlannedFlow[] | undefined {
  const end = path.at(-1)!.target
  if (!keepsNames(path[0]!.config)) return undefined
  if (end === path[0]!.source) return path
  return flows
    .values()
    .filter((next) => next.source === end && !path.some(({ target }) => target === next.target))
    .filter((next) => path.every(({ config }) => mayOverlap(config, next.config)))
    .map((next) => findCircle(flows, [...path, next]))
    .find((found) => found !== undefined)
}

function mayOverlap(one: Properties, other: Properties): boolean {
  const [first, second] = [one, other].map((each) => parseConfig(topicKeys, each).config)
  const candidates = (own: typeof first, foreign: typeof first): readonly string[] => {
    const accepts = compileTopicFilter(foreign!)
    return branchesOf(own!.topics).filter(
      (pattern) =>
        !branchesOf(foreign!['topics.exclude']).includes(pattern) &&
        (!/^[\w-]+$/.test(pattern) || accepts(pattern)),
    )
  }
  try {
    const others = candidates(second, first).map(fixedStartOf)
    return candidates(first, second)
      .map(fixedStartOf)
      .some((start) => others.some((each) => canMatchSame(start, each)))
  } catch (error) {
    // The loop check ignores an invalid topic pattern, because the connectors report it.
    if (error instanceof ConfigError) return false
    throw error
  }
}

/** Splits topic patterns into their alternatives, unless a `,` or `|` may be inside a group or a character class. */
function branchesOf(patterns: readonly string[]): readonly string[] {
  const joined = patterns.join('|')
  return /\([^)]*\||\[[^\]]*\||\([^)]*\(/.test(joined)
    ? [`(${joined})`]
    : joined.split('|').filter((each) => each !== '')
}

/**
 * Returns the prefix that all topic names matching a regex have, one character per element. Null stands for any
 * character and '' for the end of the name, so `a.b` gives ['a', null, 'b', ''] and `ab.*` gives ['a', 'b'].
 */
function fixedStartOf(pattern: string): readonly (string | null)[] {
  const start = /^\^?((?:(?:[\w.-]|\\[.-])(?![*?{]))*)/.exec(pattern)!
  const characters = (start[1]!.match(/\\?./g) ?? []).map((each) =>
    each === '.' ? null : each.at(-1)!,
  )
  return start[0] === pattern ? [...characters, ''] : characters
}

function canMatchSame(one: readonly (string | null)[], other: readonly (string | null)[]): boolean {
  return one
    .slice(0, other.length)
    .every(
      (each, at) =>
        each === other[at] || ((each ?? other[at]) !== '' && (each === null || other[at] === null)),
    )
}
