import { BrokerError } from '@samsa/base'

/**
 * Why decoding failed:
 * - `PROTOCOL_MALFORMED`: the bytes do not match the schema (truncated, invalid length …).
 * - `PROTOCOL_TOO_MANY_ELEMENTS`: well formed so far, but over the reader's element limit.
 * - `PROTOCOL_NUMBER_TOO_LARGE`: an int64 outside ±(2^53−1) in a field that is not `int64Wide`.
 * - `PROTOCOL_UNSUPPORTED_VERSION`: the codec does not know the version.
 */
export type DecodeErrorCode =
  | 'PROTOCOL_MALFORMED'
  | 'PROTOCOL_TOO_MANY_ELEMENTS'
  | 'PROTOCOL_NUMBER_TOO_LARGE'
  | 'PROTOCOL_UNSUPPORTED_VERSION'

/** The bytes are not a valid message of the expected type. Decoders throw no other error. */
export class DecodeError extends BrokerError {
  override readonly name = 'DecodeError'
  readonly code: DecodeErrorCode

  constructor(message: string, code: DecodeErrorCode = 'PROTOCOL_MALFORMED') {
    super(message)
    this.code = code
  }
}

/** The message cannot be encoded in the chosen version, usually because it was built for another. */
export class EncodeError extends BrokerError {
  override readonly name = 'EncodeError'
  readonly code = 'PROTOCOL_UNENCODABLE'
}

/** Throws because a field has a non-default value but does not exist in the version. */
export function throwFieldAbsent(message: string, field: string, version: number): never {
  throw new EncodeError(
    `${message}.${field} is set, but version ${version} has no such field: leave it at its ` +
      'default or choose a version that has it.',
  )
}

/** Throws because a field is null but is not nullable in the version. */
export function throwFieldNull(message: string, field: string, version: number): never {
  throw new EncodeError(
    `${message}.${field} is null, which version ${version} does not allow: give it a value or choose a ` +
      'version in which it is nullable.',
  )
}

/** Throws because the version to decode is outside the schema's range. */
export function throwVersionUndecodable(message: string, version: number, range: string): never {
  throw new DecodeError(
    `${message} has no version ${version} (known: ${range}): respond with UNSUPPORTED_VERSION or close the connection.`,
    'PROTOCOL_UNSUPPORTED_VERSION',
  )
}

/** Throws because the version to encode is outside the schema's range. */
export function throwVersionUnencodable(message: string, version: number, range: string): never {
  throw new EncodeError(
    `${message} has no version ${version} (known: ${range}): choose a version that both sides support.`,
  )
}
