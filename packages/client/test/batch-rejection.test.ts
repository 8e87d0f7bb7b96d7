import {
  buildBatch,
  CODEC_GZIP,
  CorruptCompressedDataError,
  createChecksum,
  createCompression,
  ErrorCode,
} from '@samsa/protocol'
import { ZERO_UUID } from '@samsa/base'
import { expect, test } from 'vitest'
import { ClientError } from '../src/errors.ts'
import { addSplitFailure, refineErrorCode } from '../src/producer/batch-rejection.ts'
import { Delivery } from '../src/producer/delivery.ts'
import { ProducerBatch } from '../src/producer/producer-batch.ts'

const { INVALID_RECORD, MESSAGE_TOO_LARGE, NONE, UNKNOWN_SERVER_ERROR } = ErrorCode

test.each([
  [new CorruptCompressedDataError(CODEC_GZIP, 'bad block'), INVALID_RECORD, MESSAGE_TOO_LARGE],
  [new RangeError('Array buffer allocation failed'), UNKNOWN_SERVER_ERROR, NONE],
])(
  'only corrupt data gets an error code that blames the records: %s',
  (failure, refined, split) => {
    const tools = { checksum: createChecksum(), compression: createCompression() }
    tools.compression.decompress = () => {
      throw failure
    }
    const bytes = buildBatch(tools, { codec: CODEC_GZIP }, [{ key: null, value: null }])
    const batch = new ProducerBatch(bytes, 1, new Delivery(0, ZERO_UUID), 0)
    expect(refineErrorCode(UNKNOWN_SERVER_ERROR, batch, tools)).toBe(refined)
    const rejection = new ClientError('CLIENT_REFUSED', 'too large.', MESSAGE_TOO_LARGE)
    expect(addSplitFailure(rejection, failure).errorCode).toBe(split)
  },
)
