import { releaseLevel } from '@samsa/broker/server'
import { UsageError } from '../frame/usage-error.ts'

export const METADATA_VERSION = 'metadata.version'

/** Parses the feature levels of `--release-version` and `--feature`. Throws `UsageError`. */
export function parseFeatureLevels(
  release: string | undefined,
  features: readonly string[],
): Map<string, number> {
  const level = release === undefined ? undefined : releaseLevel(release)
  if (level?.ok === false) throw new UsageError(`--release-version: ${level.failure}.`)
  const levels = new Map(features.map(parseFeature))
  if (level === undefined) return levels
  if (levels.has(METADATA_VERSION)) {
    throw new UsageError(
      'Use --release-version instead of --feature metadata.version=X to avoid ambiguity.',
    )
  }
  return levels.set(METADATA_VERSION, level.value)
}

function parseFeature(text: string): [name: string, level: number] {
  const match = /^\s*([^=\s]+)\s*=\s*(\d{1,5})\s*$/.exec(text)
  if (match !== null) return [match[1]!, Number(match[2])]
  throw new UsageError(`--feature ${text}: expected NAME=LEVEL, for example kraft.version=1.`)
}
