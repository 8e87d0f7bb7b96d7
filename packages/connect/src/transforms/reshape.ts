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
  copyFields,
  defineForBothParts,
  deriveStruct,
  PACKAGE,
  readField,
  requireEntries,
  requireField,
  requireStruct,
  requireStructSchema,
} from './record-part.ts'

/** Splits a path of KIP-821: dots separate names, and backticks enclose a name that contains dots. */
function splitPath(path: string): string[] {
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
      throw new ConfigError('field', `The backtick at position ${start} of ${path} is not closed.`)
    steps.push(path.slice(start + 1, start + 1 + length).replaceAll('\\`.', '`.'))
    start += length + 3
  }
  return steps
}

const extractField = defineForBothParts(
  'ExtractField',
  {
    field: { type: 'string', about: 'The field that replaces the key or value.' },
    'field.syntax.version': {
      type: 'string',
      default: 'V1',
      oneOf: ['V1', 'V2'],
      about: 'With V2, `field` is a path with dots, and backticks enclose a name that has a dot.',
    },
    ...replaceNullKeys,
  },
  (config) => {
    const steps = config['field.syntax.version'] === 'V1' ? [config.field] : splitPath(config.field)
    const fieldsOf = cacheBySchema((schema: Schema) => {
      let parent = schema
      return steps.map((step) => {
        const struct = requireStructSchema(parent, 'ExtractField')
        const field = requireField(struct, step, 'ExtractField')
        parent = field.schema
        return field
      })
    })
    return (value, schema) => {
      const fields = schema && fieldsOf(schema)
      let current = value
      for (let index = 0; index < steps.length && current !== null; index++) {
        const struct = requireStruct(current, 'ExtractField')
        current =
          fields === undefined
            ? (getField(struct, steps[index]!) ?? null)
            : readField(struct, fields[index]!, config['replace.null.with.default'])
      }
      return { value: current, schema: fields?.at(-1)!.schema }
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
      if (field.schema.type === 'map' || parents.includes(field))
        throw new DataError(`Flatten cannot flatten ${name}, which is a map or contains itself.`)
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
      for (const { name, path } of plan?.leaves ?? []) {
        let current: Value = value
        for (const field of path)
          if (current !== null) current = readField(requireStruct(current, 'Flatten'), field, false)
        setField(flat, name, current)
      }
      return { value: flat, schema: plan?.schema }
    }
  },
)

const valueToKey = defineTransform({
  name: `${PACKAGE}.ValueToKey`,
  config: {
    fields: { type: 'list', about: 'The fields of the value that form the new key.' },
    ...replaceNullKeys,
  },
  create({ config }) {
    const names = [...new Set(requireEntries('fields', config.fields))]
    const schemaOf = cacheBySchema((schema: Schema): StructSchema => {
      const struct = requireStructSchema(schema, 'ValueToKey')
      const fields = names.map((name) => requireField(struct, name, 'ValueToKey'))
      return { type: 'struct', isOptional: false, fields }
    })
    return (record) => {
      const keySchema = record.valueSchema && schemaOf(record.valueSchema)
      const struct = requireStruct(record.value, 'ValueToKey')
      const key =
        keySchema === undefined
          ? Object.fromEntries(names.map((name) => [name, getField(struct, name) ?? null]))
          : copyFields(struct, keySchema.fields, config['replace.null.with.default'])
      return { ...record, key, keySchema }
    }
  },
})

export const reshapingTransforms: readonly TransformPlugin[] = [
  ...extractField,
  ...flatten,
  ...hoistField,
  valueToKey,
]
