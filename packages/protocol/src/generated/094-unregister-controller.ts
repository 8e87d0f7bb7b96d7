import type { Api } from '../api.ts'
import { throwVersionUndecodable, throwVersionUnencodable } from '../codec/errors.ts'
import type { Reader } from '../codec/reader.ts'
import type { UnknownTaggedField } from '../codec/tagged-field.ts'
import type { Writer } from '../codec/writer.ts'

export interface UnregisterControllerRequest {
  controllerId: number
  unknownTaggedFields: UnknownTaggedField[] | null
}

export function unregisterControllerRequest(
  init: Partial<UnregisterControllerRequest> = {},
): UnregisterControllerRequest {
  return {
    controllerId: init.controllerId ?? 0,
    unknownTaggedFields: init.unknownTaggedFields ?? null,
  }
}

function decodeUnregisterControllerRequest(
  reader: Reader,
  _version: number,
): UnregisterControllerRequest {
  const controllerId = reader.int32()
  const unknownTaggedFields = reader.unknownTags()
  return { controllerId, unknownTaggedFields }
}

function encodeUnregisterControllerRequest(
  writer: Writer,
  message: UnregisterControllerRequest,
  _version: number,
): void {
  writer.int32(message.controllerId)
  writer.onlyUnknownTags(message.unknownTaggedFields)
}
export interface UnregisterControllerResponse {
  throttleTimeMs: number
  errorCode: number
  errorMessage: string | null
  unknownTaggedFields: UnknownTaggedField[] | null
}

export function unregisterControllerResponse(
  init: Partial<UnregisterControllerResponse> = {},
): UnregisterControllerResponse {
  return {
    throttleTimeMs: init.throttleTimeMs ?? 0,
    errorCode: init.errorCode ?? 0,
    errorMessage: init.errorMessage === undefined ? '' : init.errorMessage,
    unknownTaggedFields: init.unknownTaggedFields ?? null,
  }
}

function decodeUnregisterControllerResponse(
  reader: Reader,
  _version: number,
): UnregisterControllerResponse {
  const throttleTimeMs = reader.int32()
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  const unknownTaggedFields = reader.unknownTags()
  return { throttleTimeMs, errorCode, errorMessage, unknownTaggedFields }
}

function encodeUnregisterControllerResponse(
  writer: Writer,
  message: UnregisterControllerResponse,
  _version: number,
): void {
  writer.int32(message.throttleTimeMs)
  writer.int16(message.errorCode)
  writer.compactNullableString(message.errorMessage)
  writer.onlyUnknownTags(message.unknownTaggedFields)
}

export const unregisterControllerApi: Api<
  UnregisterControllerRequest,
  UnregisterControllerResponse
> = {
  key: 94,
  name: 'UnregisterController',
  versionMin: 0,
  versionMax: 0,
  versionMaxStable: 0,
  flexibleSince: 0,
  listeners: ['broker', 'controller'],
  requestHasViews: false,
  request: {
    decode(reader, version) {
      if (!(version >= 0 && version <= 0))
        throwVersionUndecodable('UnregisterControllerRequest', version, '0')
      return decodeUnregisterControllerRequest(reader, version)
    },
    encode(writer, message, version) {
      if (!(version >= 0 && version <= 0))
        throwVersionUnencodable('UnregisterControllerRequest', version, '0')
      encodeUnregisterControllerRequest(writer, message, version)
    },
  },
  response: {
    decode(reader, version) {
      if (!(version >= 0 && version <= 0))
        throwVersionUndecodable('UnregisterControllerResponse', version, '0')
      return decodeUnregisterControllerResponse(reader, version)
    },
    encode(writer, message, version) {
      if (!(version >= 0 && version <= 0))
        throwVersionUnencodable('UnregisterControllerResponse', version, '0')
      encodeUnregisterControllerResponse(writer, message, version)
    },
  },
  requestHeaderVersion: () => 2,
  responseHeaderVersion: () => 1,
  errorResponse: (errorCode) => unregisterControllerResponse({ errorCode }),
}
