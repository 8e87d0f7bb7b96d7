/**
 * Compares the keywords of objects. In Confluent's terms, an object's content model is open if it allows any further
 * properties, closed if it allows none, and partially open if they must match a schema.
 */
import type { Json } from '@samsa/serde'
import {
  ANYTHING,
  type Constraint,
  type ConstraintOf,
  type Constraints,
  escapePointer,
  listTypes,
  type Sampler,
  type SchemaNode,
  selectKind,
  shorten,
} from '@samsa/serde/json-schema-parser'
import {
  collectDifferences,
  type Comparer,
  type Difference,
  type Explanation,
  explainSubschema,
  nestDifferences,
  proposeAll,
} from './difference.ts'

type Properties = ConstraintOf<'properties'>

const OPEN_OBJECT: Properties = {
  kind: 'properties',
  target: 'object',
  properties: new Map(),
  patterns: [],
  rest: ANYTHING,
}
const STRING: Constraint = { kind: 'type', types: ['string'] }
export const USE_LENIENT = `set the subject's compatibilityPolicy to LENIENT`

export function toField(name: string): string {
  const short = shorten(name)
  return /^[\p{L}_$][\p{L}\d_$-]*$/u.test(short) ? `.${short}` : `[${JSON.stringify(short)}]`
}

export function toPath(keyword: string, name: string): string {
  return `/${keyword}/${escapePointer(shorten(name))}`
}

export function compareProperties(
  comparer: Comparer,
  writer: Constraints,
  reader: Properties,
): Difference[] {
  // With `allOf`, a writer has several lists of properties. One is enough to limit the names that it does not declare.
  const lists = selectKind(writer, 'properties')
  let best: Difference[] | undefined
  for (const list of lists.length > 0 ? lists : [OPEN_OBJECT]) {
    comparer.validator.budget.spend(list.properties.size)
    const removed = [...list.properties.keys()].filter((name) => !reader.properties.has(name))
    const differences = [
      ...collectDifferences(removed, (name) => compareProperty(comparer, writer, reader, name)),
      ...compareUndeclared(comparer, writer, list, reader),
    ]
    if (best === undefined || differences.length < best.length) best = differences
    if (best.length === 0) break
  }
  const declared = collectDifferences(reader.properties.keys(), (name) =>
    compareProperty(comparer, writer, reader, name),
  )
  return [...declared, ...best!]
}

/** Lists the reader's schemas for a property. A pattern that cannot be run is assumed to match, and not to match. */
function listReaderSchemas(
  comparer: Comparer,
  lists: readonly Properties[],
  reader: Properties,
  name: string,
): readonly SchemaNode[] {
  const { validator } = comparer
  const known = validator.findPropertySchemas(reader, name)
  if (known !== undefined) return known
  const written = lists.flatMap((list) => list.patterns)
  const patterns = reader.patterns.filter(({ pattern, schema }) => {
    validator.budget.spend(written.length)
    const isCovered = written.some(
      (other) =>
        other.pattern.source === pattern.source &&
        comparer.compare(other.schema.all, schema.all).length === 0,
    )
    return !isCovered && pattern.matches(name, validator.budget) !== false
  })
  return [reader.properties.get(name) ?? reader.rest, ...patterns.map(({ schema }) => schema)]
}

function compareProperty(
  comparer: Comparer,
  writer: Constraints,
  reader: Properties,
  name: string,
): Difference[] {
  const lists = selectKind(writer, 'properties')
  const written = comparer.validator.constrainProperty(writer, name)
  const isInWriter = lists.some((list) => list.properties.has(name))
  const isInBoth = isInWriter && reader.properties.has(name)
  if (!isInBoth && comparer.policy === 'LENIENT') return []
  const read = listReaderSchemas(comparer, lists, reader, name).flatMap((schema) => schema.all)
  const differences = comparer.compare(written, read)
  if (differences.length === 0) return []
  const path = toPath('properties', name)
  const field = toField(name)
  const nested = nestDifferences(differences, path, field, (sampler, member) =>
    sampler.objects(writer, new Map([[name, member]])),
  )
  if (isInBoth) return nested
  const propose = (sampler: Sampler): Iterable<Json> => proposeAll(nested, sampler)
  const change = isInWriter
    ? describeRemoved(listTypes(read).length === 0)
    : describeAdded(written.length === 0)
  return [{ ...change, path, field, propose }]
}

function describeAdded(isWriterOpen: boolean): Pick<Difference, 'type' | 'explain'> {
  const explain = (field: string): Explanation => ({
    inWriter: isWriterOpen
      ? 'may have any value as an undeclared property of an open object'
      : 'only has to match the schema for undeclared properties',
    inReader: 'has a stricter schema of its own',
    // Closing only the proposed schema would not help: the earlier one has already allowed any value.
    readerFix: isWriterOpen
      ? `To add ${field}, ${USE_LENIENT}, or use a closed object ("additionalProperties": false) from a subject's first version on.`
      : `Let ${field} allow all values that undeclared properties could have, or ${USE_LENIENT}.`,
    writerFix: isWriterOpen
      ? `Keep ${field}, or close its object with "additionalProperties": false, or ${USE_LENIENT}.`
      : `Keep ${field}, or ${USE_LENIENT}.`,
  })
  const type = isWriterOpen
    ? 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL'
    : 'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'
  return { type, explain }
}

function describeRemoved(isReaderClosed: boolean): Pick<Difference, 'type' | 'explain'> {
  const explain = (field: string): Explanation => ({
    inWriter: 'is declared',
    inReader: isReaderClosed
      ? 'is not allowed by its closed object'
      : 'must match the stricter schema for undeclared properties',
    readerFix: `Keep ${field} as an optional property, or ${USE_LENIENT}.`,
    writerFix: `Remove ${field}, or ${USE_LENIENT}.`,
  })
  const type = isReaderClosed
    ? 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL'
    : 'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'
  return { type, explain }
}

/** Compares `patternProperties` and `additionalProperties`, for the names that neither list declares. */
function compareUndeclared(
  comparer: Comparer,
  writer: Constraints,
  list: Properties,
  reader: Properties,
): Difference[] {
  comparer.validator.budget.spend((1 + list.patterns.length) * (1 + reader.patterns.length))
  function* wrap(sampler: Sampler, member: Json): Generator<Json> {
    for (const name of sampler.names([...writer, reader], 1))
      if (!list.properties.has(name) && !reader.properties.has(name))
        yield* sampler.objects(writer, new Map([[name, member]]))
  }
  const compareAll = (
    written: readonly SchemaNode[],
    read: SchemaNode,
    path: string,
  ): Difference[] =>
    collectDifferences(written, (schema) =>
      nestDifferences(comparer.compare(schema.all, read.all), path, '.*', wrap),
    )
  const byPattern = collectDifferences(reader.patterns, ({ pattern, schema }) => {
    const path = toPath('patternProperties', pattern.source)
    const same = list.patterns.filter((other) => other.pattern.source === pattern.source)
    if (same.length > 0) {
      const results = same.map((other) => compareAll([other.schema], schema, path))
      return results.find((result) => result.length === 0) ?? results[0]!
    }
    const overlapping = list.patterns.filter((other) => !other.pattern.excludes(pattern))
    return compareAll([list.rest, ...overlapping.map((other) => other.schema)], schema, path)
  })
  const dropped = list.patterns
    .filter(({ pattern }) =>
      reader.patterns.every((other) => other.pattern.source !== pattern.source),
    )
    .map(({ schema }) => schema)
  const path = '/additionalProperties'
  const others = compareAll([list.rest, ...dropped], reader.rest, path)
  const isClosed = listTypes(reader.rest.all).length === 0
  if (others.length === 0 || (list.rest.all.length > 0 && !isClosed))
    return [...byPattern, ...others]
  const explain = (field: string): Explanation => ({
    inWriter: 'allows undeclared properties',
    inReader: isClosed
      ? 'rejects undeclared properties'
      : 'limits the values of undeclared properties',
    readerFix: `Keep "additionalProperties" and "patternProperties" of ${field} as they were.`,
    writerFix: isClosed
      ? `Keep ${field} closed, with "additionalProperties": false and no new "patternProperties".`
      : `Keep "additionalProperties" of ${field} as it was.`,
  })
  const type = isClosed ? 'ADDITIONAL_PROPERTIES_REMOVED' : 'ADDITIONAL_PROPERTIES_NARROWED'
  return [...byPattern, { type, path, field: '', explain, propose: others[0]!.propose }]
}

function hasDefault(schema: SchemaNode): boolean {
  const target = schema.json['$ref'] === undefined ? undefined : schema.included[0]
  return schema.json['default'] !== undefined || (target !== undefined && hasDefault(target))
}

function listRequired(comparer: Comparer, writer: Constraints): string[] {
  const required = selectKind(writer, 'required').flatMap(({ names }) => names)
  comparer.validator.budget.spend(required.length >> 2)
  return required
}

export function compareRequired(
  comparer: Comparer,
  writer: Constraints,
  reader: ConstraintOf<'required'>,
): Difference[] {
  const required = new Set(listRequired(comparer, writer))
  const lists = selectKind(writer, 'properties')
  comparer.validator.budget.spend(reader.names.length * (1 + lists.length))
  return collectDifferences(reader.names, (name) => {
    if (required.has(name)) return []
    const schema = reader.declared.get(name)
    const isInWriter = lists.some((list) => list.properties.has(name))
    // Confluent's registry counts on the reader to fill in a default, and overlooks names that `properties` omits.
    const isOverlooked =
      schema === undefined ? reader.declared.size > 0 && !isInWriter : hasDefault(schema)
    if (isOverlooked && comparer.policy !== 'EXACT') return []
    const isUnopen = !isInWriter && comparer.validator.constrainProperty(writer, name).length > 0
    const explain = (field: string): Explanation => ({
      inWriter: isInWriter ? 'is optional' : 'is not declared',
      inReader: 'is required',
      readerFix: `Remove ${field} from "required".`,
      writerFix: `Keep ${field} as a required property.`,
    })
    return [
      {
        type: isUnopen
          ? 'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL'
          : 'REQUIRED_ATTRIBUTE_ADDED',
        path: toPath(isUnopen ? 'properties' : 'required', name),
        field: toField(name),
        explain,
        propose: (sampler) => sampler.values(writer),
      },
    ]
  })
}

export function compareDependentRequired(
  comparer: Comparer,
  writer: Constraints,
  { name, names }: ConstraintOf<'dependentRequired'>,
): Difference[] {
  const earlier = selectKind(writer, 'dependentRequired')
    .filter((dependency) => dependency.name === name)
    .flatMap((dependency) => dependency.names)
  comparer.validator.budget.spend(names.length + earlier.length)
  const present = new Set([...earlier, ...listRequired(comparer, writer)])
  const added = names.filter((other) => !present.has(other))
  if (added.length === 0) return []
  const change = names.length - added.length >= earlier.length ? 'EXTENDED' : 'CHANGED'
  const explain = (field: string): Explanation => {
    const quoted = shorten(added.map((other) => JSON.stringify(other)).join(', '))
    return {
      inWriter: `may occur without ${quoted}`,
      inReader: `requires ${quoted}`,
      readerFix: `Remove ${quoted} from the dependencies of ${field}.`,
      writerFix: `Keep ${quoted} among the dependencies of ${field}.`,
    }
  }
  return [
    {
      type: `DEPENDENCY_ARRAY_${earlier.length === 0 ? 'ADDED' : change}`,
      path: toPath('dependencies', name),
      field: toField(name),
      explain,
      propose: (sampler) => sampler.objects(writer, new Map([[name, undefined]])),
    },
  ]
}

export function compareDependentSchema(
  comparer: Comparer,
  writer: Constraints,
  { name, schema }: ConstraintOf<'dependentSchema'>,
): Difference[] {
  const earlier = selectKind(writer, 'dependentSchema').filter((other) => other.name === name)
  const written = earlier.flatMap((dependency) => dependency.schema.all)
  const differences = comparer.compare(written, schema.all)
  const path = toPath('dependencies', name)
  const wrap = (sampler: Sampler, value: Json): Iterable<Json> => {
    const members = typeof value === 'object' && value !== null ? Object.entries(value) : []
    return sampler.objects([...writer, ...written], new Map([[name, undefined], ...members]))
  }
  const nested = nestDifferences(differences, path, '', wrap)
  if (earlier.length > 0 || nested.length === 0) return nested
  const explain = (field: string): Explanation => ({
    inWriter: 'has no dependent schema',
    inReader: 'has a dependent schema',
    readerFix: `Remove the dependent schema of ${field}.`,
    writerFix: `Keep the dependent schema of ${field}.`,
  })
  const propose = (sampler: Sampler): Iterable<Json> => proposeAll(nested, sampler)
  return [{ type: 'DEPENDENCY_SCHEMA_ADDED', path, field: toField(name), explain, propose }]
}

export function comparePropertyNames(
  comparer: Comparer,
  writer: Constraints,
  reader: ConstraintOf<'propertyNames'>,
): Difference[] {
  const written = selectKind(writer, 'propertyNames').flatMap(({ schema }) => schema.all)
  const [difference] = comparer.compare([...written, STRING], reader.schema.all)
  if (difference === undefined) return []
  function* propose(sampler: Sampler): Generator<Json> {
    for (const names of [difference!.propose(sampler), sampler.names(writer)])
      for (const name of names)
        if (typeof name === 'string') yield* sampler.objects(writer, new Map([[name, undefined]]))
  }
  const explain = explainSubschema('propertyNames', written.length > 0)
  return [{ type: difference.type, path: '/propertyNames', field: '', explain, propose }]
}
