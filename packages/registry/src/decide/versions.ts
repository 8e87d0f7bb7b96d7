import { RegistryError } from '../registry-error.ts'
import type { SchemaVersion } from '../state/id-space.ts'
import { ID_MAX, type RegistryState } from '../state/registry-state.ts'

export const LATEST = -1

/** Reads a version from a URL. */
export function parseVersion(text: string): number {
  if (text.trim().toLowerCase() === 'latest' || text === '-1') return LATEST
  const version = /^\d{1,10}$/.test(text) ? Number(text) : 0
  if (version >= 1 && version <= ID_MAX) return version
  throw new RegistryError(
    'invalidVersion',
    `The specified version '${text.slice(0, 100)}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`,
  )
}

export function versionNotFound(number: number): RegistryError {
  return new RegistryError('versionNotFound', `Version ${number} not found.`)
}

/** Returns at least one version, or throws. */
export function requireVersions(
  state: RegistryState,
  subject: string,
  includesDeleted: boolean,
): readonly SchemaVersion[] {
  const versions = state.versionsOf(subject, includesDeleted)
  if (versions.length > 0) return versions
  throw new RegistryError('subjectNotFound', `Subject '${subject}' not found.`)
}

export function pickVersion(
  versions: readonly SchemaVersion[],
  number: number,
): SchemaVersion | undefined {
  return versions.findLast(({ version }) => number === LATEST || version === number)
}

export function requireVersion(
  state: RegistryState,
  subject: string,
  number: number,
  includesDeleted: boolean,
): SchemaVersion {
  const found = pickVersion(requireVersions(state, subject, includesDeleted), number)
  if (found === undefined) throw versionNotFound(number)
  return found
}
