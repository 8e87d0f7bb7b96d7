import { ErrorCode } from './error-code.ts'
import { errorMeanings } from './error-meaning.table.ts'
import type { ErrorName } from './error-code.ts'
import type { ErrorMeaning } from './error-meaning.table.ts'

export { ErrorCode } from './error-code.ts'
export type { ErrorName } from './error-code.ts'
export type { ErrorMeaning } from './error-meaning.table.ts'

const namesByCode: ReadonlyMap<number, ErrorName> = new Map(
  (Object.entries(ErrorCode) as [ErrorName, number][]).map(([name, code]) => [code, name]),
)

/** Returns an error code's name, such as `NOT_COORDINATOR` for 16, or `UNKNOWN(4711)` for an unknown code. */
export function errorName(code: number): string {
  return namesByCode.get(code) ?? `UNKNOWN(${code})`
}

/** Describes an error code. An unknown code is treated as UNKNOWN_SERVER_ERROR, as in Kafka's clients. */
export function errorMeaning(code: number): ErrorMeaning {
  return errorMeanings[namesByCode.get(code) ?? 'UNKNOWN_SERVER_ERROR']
}
