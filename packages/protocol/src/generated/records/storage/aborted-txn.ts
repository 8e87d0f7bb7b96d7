import type { RecordSchema } from '../../../api.ts'
import { throwVersionUndecodable, throwVersionUnencodable } from '../../../codec/errors.ts'
import type { Reader } from '../../../codec/reader.ts'
import type { Writer } from '../../../codec/writer.ts'

export interface AbortedTxn {
  producerId: number
  firstOffset: number
  lastOffset: number
  lastStableOffset: number
}

export function abortedTxn(init: Partial<AbortedTxn> = {}): AbortedTxn {
  return {
    producerId: init.producerId ?? 0,
    firstOffset: init.firstOffset ?? 0,
    lastOffset: init.lastOffset ?? 0,
    lastStableOffset: init.lastStableOffset ?? 0,
  }
}

function decodeAbortedTxn(reader: Reader, _version: number): AbortedTxn {
  const producerId = reader.int64()
  const firstOffset = reader.int64()
  const lastOffset = reader.int64()
  const lastStableOffset = reader.int64()

  return { producerId, firstOffset, lastOffset, lastStableOffset }
}

function encodeAbortedTxn(writer: Writer, message: AbortedTxn, _version: number): void {
  writer.int64(message.producerId)
  writer.int64(message.firstOffset)
  writer.int64(message.lastOffset)
  writer.int64(message.lastStableOffset)
}

export const abortedTxnSchema: RecordSchema<AbortedTxn> = {
  name: 'AbortedTxn',
  type: null,
  versionMin: 0,
  versionMax: 0,
  flexibleSince: null,
  codec: {
    decode(reader, version) {
      if (!(version >= 0 && version <= 0)) throwVersionUndecodable('AbortedTxn', version, '0')
      return decodeAbortedTxn(reader, version)
    },
    encode(writer, message, version) {
      if (!(version >= 0 && version <= 0)) throwVersionUnencodable('AbortedTxn', version, '0')
      encodeAbortedTxn(writer, message, version)
    },
  },
}
