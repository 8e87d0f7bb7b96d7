import { randomBytes } from 'node:crypto'
import {
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  scramMechanisms,
  type ScramUser,
  scramUser,
} from '@samsa/security'
import { UsageError } from '../frame/usage-error.ts'

const FIELDS: readonly string[] = ['name', 'password', 'iterations', 'salt', 'saltedpassword']

/**
 * Parses a value of `--add-scram`. Throws a `UsageError` that quotes none of the value, as any part may be the
 * password.
 */
export function parseScramUser(text: string): ScramUser {
  const [, mechanismName, list] = /^([^=]*)=\[(.*)\]$/s.exec(text.trim()) ?? []
  if (list === undefined) throwUsageError("expected 'SCRAM-SHA-512=[name=NAME,password=PASSWORD]'")
  const mechanism = scramMechanisms.find(({ name }) => name === mechanismName)
  if (mechanism === undefined)
    throwUsageError('the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512')
  const fields = parseFields(list)
  const name = fields.get('name') ?? ''
  if (name === '') throwUsageError('name is missing')
  const iterations = parseIterations(fields.get('iterations'))
  const salt = parseBase64Field(fields, 'salt')
  const password = fields.get('password') ?? ''
  if (password !== '') {
    return scramUser({ name, mechanism, password, iterations, salt }, { bytes: randomBytes })
  }
  const saltedPassword = parseBase64Field(fields, 'saltedpassword')
  if (salt === undefined || saltedPassword === undefined) {
    throwUsageError('specify password, or both saltedpassword and salt')
  }
  return { name, mechanism, salt, iterations, saltedPassword }
}

function parseFields(list: string): ReadonlyMap<string, string> {
  const field = /\s*(\w+)=(?:"(.*?)"|([^,]*))(?:,|$)/sy
  const fields = new Map<string, string>()
  while (field.lastIndex < list.length) {
    const [, key = '', quoted, bare = ''] = field.exec(list) ?? []
    if (!FIELDS.includes(key)) {
      throwUsageError(
        `the valid fields are ${FIELDS.join(', ')}; put a value that contains a comma in double quotes`,
      )
    }
    fields.set(key, quoted ?? bare)
  }
  return fields
}

function parseIterations(text: string | undefined): number {
  const count = Number(text ?? SCRAM_ITERATIONS_MIN)
  const isAllowed = count >= SCRAM_ITERATIONS_MIN && count <= SCRAM_ITERATIONS_MAX
  if (Number.isInteger(count) && isAllowed) return count
  return throwUsageError(
    `iterations must be a number from ${SCRAM_ITERATIONS_MIN} to ${SCRAM_ITERATIONS_MAX}`,
  )
}

function parseBase64Field(
  fields: ReadonlyMap<string, string>,
  key: string,
): Uint8Array | undefined {
  const text = fields.get(key)
  if (text === undefined) return undefined
  if (!/^[A-Za-z\d+/]{2,}={0,2}$/.test(text)) throwUsageError(`${key} is not valid base64`)
  return Buffer.from(text, 'base64')
}

function throwUsageError(problem: string): never {
  throw new UsageError(`--add-scram: ${problem}.`)
}
