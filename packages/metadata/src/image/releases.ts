import { failure, type Result, success } from '@samsa/base'
import { METADATA_VERSION_MIN } from './metadata-version.ts'

/** Names of the `metadata.version` levels, starting at the lowest supported one. */
const names: readonly string[] =
  `3.3-IV3 3.4-IV0 3.5-IV0 3.5-IV1 3.5-IV2 3.6-IV0 3.6-IV1 3.6-IV2 3.7-IV0 3.7-IV1 3.7-IV2 3.7-IV3
3.7-IV4 3.8-IV0 3.9-IV0 4.0-IV0 4.0-IV1 4.0-IV2 4.0-IV3 4.1-IV0 4.1-IV1 4.2-IV0 4.2-IV1 4.3-IV0
4.4-IV0 4.4-IV1 4.4-IV2`.split(/\s+/)

/** Returns the `metadata.version` level of a Kafka release such as `4.3`, `4.3.1` or `4.3-IV0`, or an error message. */
export function releaseLevel(release: string): Result<number, string> {
  const [major = '', minor = ''] = release.split('.')
  const key = `${major}.${minor}`
  const index = names.findLastIndex((name) => name === key || name.startsWith(`${key}-`))
  if (index >= 0) return success(METADATA_VERSION_MIN + index)
  return failure(
    `Unknown metadata.version '${release}'. Supported metadata.version are: ${names.join(', ')}`,
  )
}
