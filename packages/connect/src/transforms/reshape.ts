// The transforms that change how a key or value is nested.
import {
  ConfigError,
  DataError,
  defineTransform,
  type Field,
  getField,
  isStruct,
  type Schema,
  setField,
  type Struct,
  type StructSchema,
  type TransformPlugin,
  type Value,
} from '../api/index.ts'
import { cacheBySchema, isMap, replaceNullKeys } from '../converters/values.ts'
import {
  defineForBothParts,
  deriveStruct,
  PACKAGE,
  readField,
  requireEntries,
  requireField,
  requireStruct,
  requireStructSchema,
} from './record-part.ts'

const fieldSyntaxKeys = {
  'field.syntax.version': {
    type: 'string',
    default: 'V1',
    oneOf: ['V1', 'V2'],
    about: 'With V2, a field is a path with dots, and backticks enclose a name that has a dot.',
  },
} as const

/** Splits a path of KIP-821: dots separate names, and backticks enclose a name that contains dots. */
function splitPath(key: string, path: string): string[] {
  const steps: string[] = []
  for (let start = 0; start <= path.length;) {
    if (path[start] !== '`') {
      const dot = path.indexOf('.', start)
      const end = dot < 0 ? path.length : dot
      steps.push(path.slice(start, end))
      start = end + 1
      continue
    }
    const length = path.slice(start + 1).search(/(?<!\\)`(\.|$)/)
    if (length < 0)
      throw new ConfigError(key, `The backtick at position ${start} of ${path} is not closed.`)
    steps.push(path.slice(start + 1, start + 1 + length).replaceAll('\\`.', '`.'))
    start += length + 3
  }
  return steps
}

/** Returns the schema's field for each step of a path. `purpose` is the transform's name, for errors. */
function resolvePath(schema: Schema, steps: readonly string[], purpose: string): readonly Field[] {
  let parent = schema
  return steps.map((step) => {
    const field = requireField(requireStructSchema(parent, purpose), step, purpose)
    parent = field.schema
    return field
  })
}

/** Follows a path of fields, or of names if the value has no schema. Returns null if a struct on the path is null. */
function readPath(
  value: Value,
  path: readonly (Field | string)[],
  replacesNull: boolean,
  purpose: string,
): Value {
  let current = value
  for (const step of path) {
    if (current === null) break
    const struct = requireStruct(current, purpose)
    current =
      typeof step === 'string'
        ? (getField(struct, step) ?? null)
        : readField(struct, step, replacesNull)
  }
  return current
}

const extractField = defineForBothParts(
  'ExtractField',
  {
    field: { type: 'string', about: 'The field that replaces the key or value.' },
    ...fieldSyntaxKeys,
    ...replaceNullKeys,
  },
  (config) => {
    const steps =
      config['field.syntax.version'] === 'V1' ? [config.field] : splitPath('field', config.field)
    const fieldsOf = cacheBySchema((schema: Schema) => resolvePath(schema, steps, 'ExtractField'))
    const replacesNull = config['replace.null.with.default']
    return (value, schema) => {
      const fields = schema && fieldsOf(schema)
      return {
        value: readPath(value, fields ?? steps, replacesNull, 'ExtractField'),
        schema: fields?.at(-1)!.schema,
      }
    }
  },
)

const hoistField = defineForBothParts(
  'HoistField',
  { field: { type: 'string', about: 'The name of the only field of the new struct.' } },
  ({ field: name }) => {
    const schemaOf = cacheBySchema((schema: Schema): Schema => ({
      type: 'struct',
      isOptional: false,
      fields: [{ name, schema }],
    }))
    return (value, schema) => ({ value: { [name]: value }, schema: schema && schemaOf(schema) })
  },
)

interface Leaf extends Field {
  /** The path to a field that Flatten moves to the top level, starting at the outermost struct. */
  readonly path: readonly Field[]
}

const EMPTY_STRUCT_TEXT: Schema = { type: 'string', isOptional: true }

function listLeaves(root: StructSchema, delimiter: string): Leaf[] {
  const visit = (
    struct: StructSchema,
    parents: readonly Field[],
    isOptional: boolean,
    defaults: Value | undefined,
  ): Leaf[] =>
    struct.fields.flatMap((field) => {
      const path = [...parents, field]
      const name = path.map((each) => each.name).join(delimiter)
      if (parents.includes(field))
        throw new DataError(
          `Flatten cannot flatten ${name}, which contains itself. Drop the field with ReplaceField.`,
        )
      // Whether an empty struct is set carries meaning, as in a Protobuf oneof of empty messages.
      if (
        field.schema.type === 'struct' &&
        field.schema.fields.length === 0 &&
        field.schema.isOptional
      )
        return [{ name, schema: EMPTY_STRUCT_TEXT, path }]
      const schema = {
        ...field.schema,
        isOptional: isOptional || field.schema.isOptional,
        defaultValue:
          field.schema.defaultValue ??
          (isStruct(defaults) ? getField(defaults, field.name) : undefined),
      }
      return schema.type === 'struct'
        ? visit(schema, path, schema.isOptional, schema.defaultValue)
        : [{ name, schema, path }]
    })
  return visit(root, [], root.isOptional, root.defaultValue)
}

const flatten = defineForBothParts(
  'Flatten',
  { delimiter: { type: 'string', default: '.', about: 'Joins the names of nested fields.' } },
  ({ delimiter }) => {
    const planOf = cacheBySchema((schema: Schema) => {
      const leaves = listLeaves(requireStructSchema(schema, 'Flatten'), delimiter)
      const fields = leaves.map((leaf) => ({ name: leaf.name, schema: leaf.schema }))
      return { leaves, schema: deriveStruct(schema, fields) }
    })
    const addMembers = (flat: Record<string, Value>, struct: Struct, prefix: string): void => {
      for (const [name, member = null] of Object.entries(struct)) {
        if (isStruct(member) || isMap(member))
          addMembers(flat, requireStruct(member, 'Flatten'), prefix + name + delimiter)
        else if (Object.hasOwn(flat, prefix + name))
          throw new DataError(
            `Flatten would create two fields named ${prefix + name}. Set another delimiter.`,
          )
        else setField(flat, prefix + name, member)
      }
    }
    return (value, schema) => {
      if (value === null) return undefined
      const flat: Record<string, Value> = {}
      const plan = schema && planOf(schema)
      if (plan === undefined) addMembers(flat, requireStruct(value, 'Flatten'), '')
      for (const { name, path, schema: leaf } of plan?.leaves ?? []) {
        let current: Value = value
        for (const field of path)
          if (current !== null) current = readField(requireStruct(current, 'Flatten'), field, false)
        setField(flat, name, leaf === EMPTY_STRUCT_TEXT && current !== null ? '{}' : current)
      }
      return { value: flat, schema: plan?.schema }
    }
  },
)

const valueToKey = defineTransform({
  name: `${PACKAGE}.ValueToKey`,
  config: {
    fields: { type: 'list', about: 'The fields of the value that form the new key.' },
    ...fieldSyntaxKeys,
    ...replaceNullKeys,
  },
  create({ config }) {
    const names = [...new Set(requireEntries('fields', config.fields))]
    const paths = names.map((name) =>
      config['field.syntax.version'] === 'V1' ? [name] : splitPath('fields', name),
    )
    const planOf = cacheBySchema((schema: Schema) => {
      const resolved = paths.map((steps) => resolvePath(schema, steps, 'ValueToKey'))
      const fields = resolved.map((path, index) => ({
        name: names[index]!,
        schema: path.at(-1)!.schema,
      }))
      const keySchema: StructSchema = { type: 'struct', isOptional: false, fields }
      return { paths: resolved, keySchema }
    })
    const replacesNull = config['replace.null.with.default']
    return (record) => {
      const plan = record.valueSchema && planOf(record.valueSchema)
      const struct = requireStruct(record.value, 'ValueToKey')
      const key: Record<string, Value> = {}
      for (let index = 0; index < names.length; index++) {
        const path = (plan?.paths ?? paths)[index]!
        setField(key, names[index]!, readPath(struct, path, replacesNull, 'ValueToKey'))
      }
      return { ...record, key, keySchema: plan?.keySchema }
    }
  },
})

export const reshapingTransforms: readonly TransformPlugin[] = [
  ...extractField,
  ...flatten,
  ...hoistField,
  valueToKey,
]
