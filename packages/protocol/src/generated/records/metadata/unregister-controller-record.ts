import type { RecordSchema } from '../../../api.ts'
import { throwVersionUndecodable, throwVersionUnencodable } from '../../../codec/errors.ts'
import type { Reader } from '../../../codec/reader.ts'
import type { UnknownTaggedField } from '../../../codec/tagged-field.ts'
import type { Writer } from '../../../codec/writer.ts'

export interface UnregisterControllerRecord {
  controllerId: number
  unknownTaggedFields: UnknownTaggedField[] | null
}

export function unregisterControllerRecord(
  init: Partial<UnregisterControllerRecord> = {},
): UnregisterControllerRecord {
  return {
    controllerId: init.controllerId ?? 0,
    unknownTaggedFields: init.unknownTaggedFields ?? null,
  }
}

function decodeUnregisterControllerRecord(
  reader: Reader,
  _version: number,
): UnregisterControllerRecord {
  const controllerId = reader.int32()
  const unknownTaggedFields = reader.unknownTags()
  return { controllerId, unknownTaggedFields }
}

function encodeUnregisterControllerRecord(
  writer: Writer,
  message: UnregisterControllerRecord,
  _version: number,
): void {
  writer.int32(message.controllerId)
  writer.onlyUnknownTags(message.unknownTaggedFields)
}

export const unregisterControllerRecordSchema: RecordSchema<UnregisterControllerRecord> = {
  name: 'UnregisterControllerRecord',
  type: 29,
  versionMin: 0,
  versionMax: 0,
  flexibleSince: 0,
  codec: {
    decode(reader, version) {
      if (!(version >= 0 && version <= 0))
        throwVersionUndecodable('UnregisterControllerRecord', version, '0')
      return decodeUnregisterControllerRecord(reader, version)
    },
    encode(writer, message, version) {
      if (!(version >= 0 && version <= 0))
        throwVersionUnencodable('UnregisterControllerRecord', version, '0')
      encodeUnregisterControllerRecord(writer, message, version)
    },
  },
}
