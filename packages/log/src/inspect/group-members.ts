import {
  type AnyRecordSchema,
  consumerProtocolAssignmentSchema,
  consumerProtocolSubscriptionSchema,
  DecodeError,
  decodeVersionedLeniently,
} from '@samsa/protocol'
import type { Json, JsonObject } from '@samsa/protocol/schema'
import { messageJson } from './message-json.ts'

const NOTHING: Json = {}

/**
 * Decodes the subscriptions and assignments that a classic group record stores as bytes. Only the consumer protocol
 * is decoded; other protocols stay in base64.
 */
export function decodeGroupMembers(group: JsonObject): JsonObject {
  const { protocolType, members } = group
  if (protocolType !== 'consumer' || !Array.isArray(members)) return group
  return {
    ...group,
    members: (members as JsonObject[]).map((member) => ({
      ...member,
      subscription: read(member['subscription'], consumerProtocolSubscriptionSchema),
      assignment: read(member['assignment'], consumerProtocolAssignmentSchema),
    })),
  }
}

function read(base64: Json | undefined, schema: AnyRecordSchema): Json {
  if (typeof base64 !== 'string') return base64 ?? null
  if (base64 === '') return NOTHING
  try {
    const { version, message } = decodeVersionedLeniently(schema, Buffer.from(base64, 'base64'))
    return messageJson(schema.name, message, version)
  } catch (error) {
    if (error instanceof DecodeError) return base64
    throw error
  }
}
