import { includesVersion, jsonText, messageFromJson, messageToJson } from '../dsl/index.ts'
import { quorumStateData } from '../schema/records/raft/quorum-state-data.ts'
import { DecodeError } from './errors.ts'
import type { JsonObject } from '../dsl/index.ts'
import type { QuorumStateData } from '../generated/records/raft/quorum-state-data.ts'

const VERSION_MEMBER = 'data_version'

/** Formats the `quorum-state` file: the message and its version as one line of JSON. */
export function quorumStateText(state: QuorumStateData, version: number): string {
  const json = messageToJson(quorumStateData.message, state, version)
  return jsonText({ ...json, [VERSION_MEMBER]: version })
}

/**
 * Parses a `quorum-state` file. Throws `DecodeError` for invalid content, an unknown version, or a missing or extra
 * field. A missing field must not fall back to its default, such as epoch -1.
 */
export function parseQuorumState(text: string): {
  readonly version: number
  readonly state: QuorumStateData
} {
  const json = parseObject(text)
  const { [VERSION_MEMBER]: version = null, ...members } = json
  const { min, max } = quorumStateData.message.versions
  if (typeof version !== 'number' || !(version >= min && version <= max)) {
    throw new DecodeError(
      `quorum-state has unsupported ${VERSION_MEMBER} ${jsonText(version)} (supported: ${min} to ${max}).`,
      'PROTOCOL_UNSUPPORTED_VERSION',
    )
  }
  ensureComplete(members, version)
  return { version, state: messageFromJson(quorumStateData.message, members) as QuorumStateData }
}

function ensureComplete(members: JsonObject, version: number): void {
  for (const [name, { versions }] of Object.entries(quorumStateData.message.fields)) {
    const isExpected = includesVersion(versions, version)
    if (isExpected === name in members) continue
    throw new DecodeError(
      `quorum-state version ${version} ${isExpected ? 'lacks' : 'cannot have'} the field ${name}.`,
    )
  }
}

function parseObject(text: string): JsonObject {
  try {
    const json: unknown = JSON.parse(text)
    if (typeof json === 'object' && json !== null && !Array.isArray(json)) return json as JsonObject
  } catch (error) {
    throw new DecodeError(`quorum-state is not valid JSON: ${(error as Error).message}`)
  }
  throw new DecodeError('quorum-state is not a JSON object.')
}
