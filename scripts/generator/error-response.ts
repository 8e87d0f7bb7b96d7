import { includesVersion, type MessageSchema } from '@samsa/protocol/schema'
import type { FieldModel, StructModel } from './model.ts'
import { initName, isArray, isNullByDefault } from './types.ts'

/** Matches error code fields, including the `partitionErrorCode` of AddPartitionsToTxn. */
const ERROR = /^(\w+E|e)rrorCode$/

/**
 * Generates the function that builds an API's error-only response. The code goes in the top-level error field if
 * the version has one, else in the first nested structure that has one.
 */
export function errorResponseFunction(
  { name, versions }: MessageSchema,
  root: StructModel,
): string {
  const cases: { readonly since: number; readonly code: string }[] = []
  for (let version = versions.min; version <= versions.max; version++) {
    const code = errorResponseIn(root, version)
    if (code === null) throw new Error(`${name} v${version} has no error code field`)
    if (cases.at(-1)?.code !== code) cases.push({ since: version, code })
  }
  const code = cases.reduce(
    (older, { since, code: newer }) =>
      older === '' ? newer : `version >= ${since} ? ${newer} : ${older}`,
    '',
  )
  return `(errorCode${cases.length > 1 ? ', version' : ''}) => ${code}`
}

/**
 * Generates the code that builds a structure with its error code set. Returns null if the structure has no error
 * code field in this version.
 */
function errorResponseIn({ typeName, fields }: StructModel, version: number): string | null {
  const present = fields.filter(({ field }) => includesVersion(field.versions, version))
  const own = present.find(({ name, struct }) => struct === null && ERROR.test(name))
  const inner = own === undefined ? nestedErrorResponse(present, version) : setterOf(own)
  if (inner === null) return null
  return `${initName(typeName)}({ ${[inner, ...valuesFor(present, version)].join(', ')} })`
}

const setterOf = ({ name }: FieldModel): string =>
  name === 'errorCode' ? name : `${name}: errorCode`

function nestedErrorResponse(fields: readonly FieldModel[], version: number): string | null {
  for (const { name, field, struct } of fields) {
    const response = struct === null ? null : errorResponseIn(struct, version)
    if (response !== null) return `${name}: ${isArray(field) ? `[${response}]` : response}`
  }
  return null
}

/** Generates empty values for fields that default to null but are not nullable in this version. */
function valuesFor(fields: readonly FieldModel[], version: number): string[] {
  return fields
    .filter(({ field }) => isNullByDefault(field) && !includesVersion(field.nullable, version))
    .map(({ name, field }) => {
      const isText = field.type.kind === 'scalar' && field.type.scalar === 'string'
      if (!isText && !isArray(field)) throw new Error(`${name} has no non-null empty value`)
      return `${name}: ${isText ? "''" : '[]'}`
    })
}
