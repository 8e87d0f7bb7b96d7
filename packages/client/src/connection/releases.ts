/** Relates API versions to the releases of Apache Kafka. A release is a string such as `2.8`. */
import { apiRows } from '@samsa/protocol'
import { apiReleases, kraftOnlyApis } from './releases.table.ts'

export const KAFKA_RELEASE_MIN = '2.1'

/** Returns the release that added an API or one of its versions, or undefined if the table does not have it. */
export function releaseOf(apiName: string, version: number = 0): string | undefined {
  return apiReleases[apiName]?.[version]
}

export function compareReleases(one: string, other: string): number {
  return one.localeCompare(other, 'en', { numeric: true })
}

/**
 * Returns the oldest release that has all these API versions. The broker may be newer: some releases, such as 3.4
 * and 3.6, added nothing for clients.
 */
export function estimateRelease(apis: readonly { apiKey: number; maxVersion: number }[]): string {
  const names = new Map(apiRows.map(([key, name]) => [key, name]))
  const releases = apis.flatMap(({ apiKey, maxVersion }) =>
    Object.entries(apiReleases[names.get(apiKey) ?? ''] ?? {})
      .filter(([version]) => Number(version) <= maxVersion)
      .map(([, release]) => release),
  )
  return releases.sort(compareReleases).at(-1) ?? KAFKA_RELEASE_MIN
}

/** Returns a phrase such as `Kafka 3.9 or later in KRaft mode`, or undefined if the table does not have the version. */
export function describeNeededRelease(apiName: string, version: number): string | undefined {
  const release = releaseOf(apiName, version)
  return release && `Kafka ${release} or later${kraftOnlyApis.has(apiName) ? ' in KRaft mode' : ''}`
}
