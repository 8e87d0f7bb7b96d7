/** Compares Samsa's Avro values, and its warnings about schema changes, with what Avro for Java reads and writes. */
import { isDeepStrictEqual } from 'node:util'
import { parseSchema, StepBudget } from '@samsa/registry/formats'
import { parseJson } from '@samsa/serde'
import { avroFromJson, AvroSchema } from '@samsa/serde/avro'
import { type AvroType, branchNameOf } from '@samsa/serde/avro-schema'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import { beforeAll, expect, test } from 'vitest'
import { listDocuments, runAvroProgram } from './avro-java.ts'
import { generatePairs, type SchemaPair } from './avro-pairs.ts'
import { generateValues } from './avro-values.ts'

const PAIRS = 2000
/** Java's generic reader ignores logical types, and only the user knows whether a field was renamed. */
const UNSEEN_BY_JAVA = /^(LOGICAL|DECIMAL|FIELD_RENAMED)/

type Members = Record<string, unknown>

interface Reading {
  readonly value: unknown
  readonly bytes: string
  readonly resolved?: string
}

function createCase(pair: SchemaPair, seed: number) {
  const options = { policy: 'STRICT', isReaderNew: true, budget: new StepBudget() } as const
  const [read, written] = [
    parseSchema(pair.reader, options.budget),
    parseSchema(pair.writer, options.budget),
  ]
  const isCompatible = read.compare(written, options).length === 0
  const warnings = isCompatible ? read.listWarnings!(written, options) : []
  const writer = new AvroSchema(pair.writer)
  const shown = warnings.filter(({ example }) => example !== undefined)
  const examples = shown.map(({ example }) => avroFromJson(writer.root, parseJson(example!), true))
  const values = [...examples, ...generateValues(writer.root, 5, new SeededRandom(seed))]
  return { pair, writer, shown, values, isHarmless: isCompatible && warnings.length === 0 }
}

let samples: (ReturnType<typeof createCase> & { value: unknown; java: Reading; index: number })[] =
  []

beforeAll(async () => {
  const cases = generatePairs(PAIRS).map((pair, seed) => createCase(pair, seed))
  const readings = await runAvroProgram<Reading[]>(
    'ReadAvro.java',
    cases.map(({ pair, writer, values }) => ({
      reader: listDocuments(pair.reader),
      writer: listDocuments(pair.writer),
      values: values.map((value) => writer.encodeDatum(value).toString('base64')),
    })),
  )
  samples = cases.flatMap((each, at) =>
    readings[at]!.map((java, index) => ({ ...each, value: each.values[index], java, index })),
  )
})

/** Returns the shortest samples that fail a check. */
function listFailures(passes: (sample: (typeof samples)[number]) => boolean): string[] {
  return samples
    .filter((sample) => !passes(sample))
    .map(({ pair, java }) =>
      [
        ...listDocuments(pair.writer),
        'read as',
        ...listDocuments(pair.reader),
        JSON.stringify(java),
      ].join(' '),
    )
    .sort((a, b) => a.length - b.length)
    .slice(0, 3)
}

function decode(schema: AvroSchema, base64: string): unknown {
  const bytes = Buffer.from(base64, 'base64')
  // A Kafka value of the type bytes has no length, which takes one byte in these samples.
  return schema.decode(schema.root.kind === 'bytes' ? bytes.subarray(1) : bytes)
}

/** Returns the type of a record's field, of a union's branch or of a collection's elements. */
function memberTypeOf(type: AvroType, key: string): AvroType {
  if (type.kind === 'record') return type.fields.get(key)!.type
  if (type.kind === 'union') return type.branches.find((branch) => branchNameOf(branch) === key)!
  return 'element' in type ? type.element : type
}

/** Writes a value in the notation of ReadAvro.java. */
function describe(type: AvroType, value: unknown): unknown {
  if (value === null) return null
  if (Buffer.isBuffer(value)) return value.toString('hex')
  if (Array.isArray(value)) return value.map((item) => describe(memberTypeOf(type, ''), item))
  if (typeof value === 'object')
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [key, describe(memberTypeOf(type, key), item)]),
    )
  if (type.kind !== 'float' && type.kind !== 'double') return (value as number).toString()
  const bits = Buffer.alloc(8)
  bits.writeDoubleBE(value as number)
  return bits.toString('hex')
}

function unwrap(type: AvroType, value: unknown): [AvroType, unknown] {
  if (type.kind !== 'union' || value === null) return [type, value]
  const [key, inner] = Object.entries(value as Members)[0]!
  return [memberTypeOf(type, key), inner]
}

/** Whether the reader has the writer's value in every field that both have. */
function isSame(
  [reader, read]: [AvroType, unknown],
  [writer, written]: [AvroType, unknown],
): boolean {
  const isSameMember = (readKey: string, key: string) =>
    isSame(
      unwrap(memberTypeOf(reader, readKey), (read as Members)[readKey]),
      unwrap(memberTypeOf(writer, key), (written as Members)[key]),
    )
  if (reader.kind === 'record' && writer.kind === 'record')
    return reader.fields
      .values()
      .every(({ name, aliases }) =>
        [name, ...aliases].every((key) => !writer.fields.has(key) || isSameMember(name, key)),
      )
  if ('element' in reader && 'element' in writer)
    return Object.keys(written as Members).every(
      (key) => Object.hasOwn(read as Members, key) && isSameMember(key, key),
    )
  const normalize = (value: unknown) => {
    if (typeof value === 'string') return Buffer.from(value)
    return Number.isInteger(value) ? BigInt(value as number) : value
  }
  return isDeepStrictEqual(normalize(read), normalize(written))
}

function survives({ pair, writer, value, java }: (typeof samples)[number]): boolean {
  if (java.resolved === undefined) return false
  const reader = new AvroSchema(pair.reader)
  return isSame(unwrap(reader.root, decode(reader, java.resolved)), unwrap(writer.root, value))
}

test('Java reads the values that Samsa writes, and Samsa those that Java writes', () => {
  expect(samples.length).toBeGreaterThan(4 * PAIRS)
  expect(
    listFailures(({ writer, value, java }) =>
      isDeepStrictEqual(java.value, describe(writer.root, value)),
    ),
  ).toEqual([])
  expect(
    listFailures(({ writer, value, java }) => isDeepStrictEqual(decode(writer, java.bytes), value)),
  ).toEqual([])
})

test.for([true, false])('produce reads the JSON that consume prints (plain: %s)', (isPlain) => {
  const failures = listFailures(({ writer, value }) => {
    const text = writer.toJson(writer.encode(value), isPlain).toString()
    return isDeepStrictEqual(avroFromJson(writer.root, parseJson(text), isPlain), value)
  })
  expect(failures).toEqual([])
})

test('Java keeps every value across a compatible change without a warning', () => {
  expect(samples.filter(({ isHarmless }) => isHarmless).length).toBeGreaterThan(PAIRS)
  expect(listFailures((sample) => !sample.isHarmless || survives(sample))).toEqual([])
})

test("Java alters or rejects a warning's example", () => {
  const isExample = ({ shown, index }: (typeof samples)[number]) =>
    index < shown.length && !UNSEEN_BY_JAVA.test(shown[index]!.type)
  expect(samples.filter(isExample).length).toBeGreaterThan(PAIRS / 100)
  expect(listFailures((sample) => !isExample(sample) || !survives(sample))).toEqual([])
})
