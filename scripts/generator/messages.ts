import { hasTags } from './decode.ts'
import { defaultConstant, defaultOf, initName, isSetExpression, typeOf } from './types.ts'
import type { FieldModel, MessageModel, StructModel } from './model.ts'

/** Generates the interface of a structure. It has no comments; the fields are described in the schema. */
export function interfaceOf(struct: StructModel): string {
  const members = struct.fields.map((model) => `${model.name}: ${typeOf(model)}`)
  if (hasTags(struct)) members.push('unknownTaggedFields: UnknownTaggedField[] | null')
  return `export interface ${struct.typeName} {\n${members.join('\n')}\n}\n`
}

/** Generates the factory that builds a structure from some of its fields, always with the same object shape. */
export function initFunction(struct: StructModel): string {
  const name = struct.typeName
  const members = struct.fields.map((model) => `${model.name}: ${initialValue(model)}`)
  if (hasTags(struct)) members.push('unknownTaggedFields: init.unknownTaggedFields ?? null')
  return (
    `export function ${initName(name)}(init: Partial<${name}> = {}): ${name} {\n` +
    `return { ${members.join(', ')} }\n}\n`
  )
}

function initialValue(model: FieldModel): string {
  const value = `init.${model.name}`
  const fallback = defaultOf(model)
  if (model.field.nullable === null || fallback === 'null') return `${value} ?? ${fallback}`
  return `${value} === undefined ? ${fallback} : ${value}`
}

/**
 * Returns the nested structures for which a shared default instance is generated. It serves as the value of an
 * absent field and in comparisons.
 */
export function structsWithDefault(model: MessageModel): ReadonlySet<StructModel> {
  const held = new Set<StructModel>()
  for (const { fields } of model.structs) {
    for (const { field, struct } of fields) {
      if (struct !== null && field.type.kind === 'struct' && field.default !== null)
        held.add(struct)
    }
  }
  return held
}

/**
 * Returns the nested structures that generated code compares with their defaults, in the parent's `isDefault…`
 * function or encoder.
 */
export function structsCompared(model: MessageModel): ReadonlySet<StructModel> {
  const compared = new Set<StructModel>()
  const add = ({ field, struct }: FieldModel): void => {
    if (struct === null || field.type.kind !== 'struct' || field.default === null) return
    compared.add(struct)
    struct.fields.forEach(add)
  }
  for (const { fields, versions } of model.structs) {
    for (const each of fields) {
      const { field } = each
      const isAbsentSomewhere =
        field.versions.min > versions.min || field.versions.max < versions.max
      if (field.tag !== null || (isAbsentSomewhere && !field.ignorable)) add(each)
    }
  }
  return compared
}

/** Generates a structure's shared default instance. It is frozen, so callers create their own to modify one. */
export function defaultOfStruct(struct: StructModel): string {
  const { typeName } = struct
  return `const ${defaultConstant(struct)}: ${typeName} = Object.freeze(${initName(typeName)}())\n`
}

/** Generates the function that checks whether all fields of a structure have their defaults. */
export function isDefaultFunction(struct: StructModel): string {
  const { typeName } = struct
  const set = struct.fields.map((model) => isSetExpression(model, 'value'))
  if (hasTags(struct)) set.push('value.unknownTaggedFields !== null')
  return (
    `function isDefault${typeName}(value: ${typeName}): boolean {\n` +
    `if (value === ${defaultConstant(struct)}) return true\nreturn !(${set.join(' || ')})\n}\n`
  )
}
