import { BrokerError } from '@samsa/base'
import { type Admin, apiRows, type BrokerDescription, type NodeVersions } from '@samsa/client'
import { describeException } from '../java-exception.ts'

/** Requests a node's API versions, and formats them, or the error, as Apache Kafka's tools do. */
export async function describeApiVersions(admin: Admin, node: BrokerDescription): Promise<string> {
  const { host, port, nodeId, rack = null } = node
  const versions = await admin
    .describeVersions({ host, port })
    .then(formatVersions, (error: unknown) => {
      if (!(error instanceof BrokerError)) throw error
      return `ERROR: ${describeException(error)}`
    })
  return `${host}:${port} (id: ${nodeId} rack: ${rack} isFenced: false) -> ${versions}`
}

function formatVersions({ apis }: NodeVersions): string {
  const lines = new Map<number, string>()
  for (const [key, name, , , isOnBrokers] of apiRows) {
    if (isOnBrokers) lines.set(key, `${name}(${key}): UNSUPPORTED`)
  }
  for (const api of apis) lines.set(api.apiKey, formatRange(api))
  const sorted = [...lines].sort(([one], [other]) => one - other).map(([, line]) => line)
  return `(\n\t${sorted.join(',\n\t')}\n)`
}

function formatRange({ apiKey, minVersion, maxVersion }: NodeVersions['apis'][number]): string {
  const range = minVersion === maxVersion ? `${minVersion}` : `${minVersion} to ${maxVersion}`
  const row = apiRows.find(([key]) => key === apiKey)
  if (row === undefined) return `UNKNOWN(${apiKey}): ${range}`
  const [, name, min, max] = row
  const start = `${name}(${apiKey}): ${range}`
  if (max < minVersion) return `${start} [unusable: node too new]`
  if (maxVersion < min) return `${start} [unusable: node too old]`
  return `${start} [usable: ${Math.min(max, maxVersion)}]`
}
