import { defaultLevels, type StaticConfig } from '@samsa/config'
import { FormatOptionError, knownFeatures, KRAFT_VERSION, supportedFeatures } from '@samsa/metadata'

/** The feature levels that formatting writes, including the `--feature` overrides. Throws `FormatOptionError`. */
export function initialLevels(
  config: StaticConfig,
  metadataVersion: number,
  chosen: ReadonlyMap<string, number>,
): ReadonlyMap<string, number> {
  for (const [name, level] of chosen) {
    const problem = validateLevel(name, level, config)
    if (problem !== undefined)
      throw new FormatOptionError(`--feature ${name}=${level}: ${problem}.`)
  }
  const levels = new Map([...defaultLevels(metadataVersion), ...chosen])
  // `kraft.version` is stored in a Raft control record, not in a feature record.
  levels.delete(KRAFT_VERSION)
  return levels
}

function validateLevel(
  name: string,
  level: number,
  { quorumVoters }: StaticConfig,
): string | undefined {
  if (!knownFeatures.includes(name))
    return `unknown feature; the features are ${knownFeatures.toSorted().join(', ')}`
  const max = supportedFeatures.find((range) => range.name === name)?.max ?? 0
  if (level > max) return `the highest level that this release supports is ${max}`
  if (name === KRAFT_VERSION && level !== (quorumVoters.length > 0 ? 0 : 1)) {
    return 'the level must be 0 with controller.quorum.voters and 1 without it'
  }
  return undefined
}
