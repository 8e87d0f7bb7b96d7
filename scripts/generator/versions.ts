import type { VersionRange } from '@samsa/protocol/schema'

/** Generated code for a range of protocol versions, from `since` up to the start of the next range. */
export interface VersionGroup {
  readonly since: number
  readonly code: string
}

/** Generates code for each protocol version in the range, and merges adjacent versions whose code is the same. */
export function groupVersions(
  range: VersionRange,
  codeOf: (version: number) => string,
): readonly VersionGroup[] {
  const groups: VersionGroup[] = []
  for (let version = range.min; version <= range.max; version++) {
    const code = codeOf(version)
    if (groups.at(-1)?.code !== code) groups.push({ since: version, code })
  }
  return groups
}

/**
 * Generates one expression that selects code by protocol version: `version >= 12 ? reader.compactString() :
 * reader.string()`.
 */
export function expressionOf(groups: readonly VersionGroup[]): string {
  return groups.reduce(
    (older, group, index) =>
      index === 0 ? group.code : `version >= ${group.since} ? ${group.code} : (${older})`,
    '',
  )
}

/** Generates one statement that selects code by protocol version. Versions with empty code do nothing. */
export function statementOf(groups: readonly VersionGroup[]): string {
  let code = ''
  for (const [index, group] of groups.entries()) {
    if (index === 0) code = group.code
    else if (group.code === '')
      code = code === '' ? '' : `if (version < ${group.since}) { ${code} }`
    else if (code === '') code = `if (version >= ${group.since}) { ${group.code} }`
    else code = `if (version >= ${group.since}) { ${group.code} } else { ${code} }`
  }
  return code
}
