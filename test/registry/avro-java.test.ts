/** Compares the registry's Avro code with Apache Avro for Java, on generated pairs of schemas. */
import { type Incompatibility, parseSchema, StepBudget } from '@samsa/registry/formats'
import { parseJson, type SchemaSource } from '@samsa/serde'
import { avroFromJson, AvroSchema } from '@samsa/serde/avro'
import { beforeAll, expect, test } from 'vitest'
import { generatePairs, type SchemaPair } from './avro-pairs.ts'
import { listDocuments, runAvroProgram } from './avro-java.ts'

const PAIRS = 10_000

interface Answer {
  /** The stored and the resolved text of the reader, and then of the writer. */
  readonly texts: readonly string[]
  readonly incompatibilities: readonly string[]
  readonly examples: readonly string[]
}

interface Case {
  readonly input: { reader: string[]; writer: string[]; examples: string[] }
  readonly samsa: Answer
}

let cases: Case[] = []
let javaAnswers: Answer[] = []

/** Java's decoder ignores most differences in the names of types, although the specification and its own checker do not. */
function isAboutNames({ type, description }: Incompatibility): boolean {
  if (description.includes('was renamed')) return true
  return type === 'MISSING_UNION_BRANCH' && description.includes('cannot read record')
}

function createCase(pair: SchemaPair): Case {
  const budget = new StepBudget()
  const reader = parseSchema(pair.reader, budget)
  const writer = parseSchema(pair.writer, budget)
  const found = reader.compare(writer, { policy: 'STRICT', isReaderNew: true, budget })
  const breaking = found.some((each) => isAboutNames(each)) ? undefined : found[0]?.example
  const examples = breaking === undefined ? [] : [encode(pair.writer, breaking)]
  return {
    input: { reader: listDocuments(pair.reader), writer: listDocuments(pair.writer), examples },
    samsa: {
      texts: [reader, writer].flatMap((schema) => [schema.text, schema.render('resolved')]),
      incompatibilities: found.map(({ type, path }) =>
        type === 'AMBIGUOUS_FIELD_ALIAS' ? type : `${type} ${path}`,
      ),
      examples: examples.map(() => 'fails'),
    },
  }
}

function encode(source: SchemaSource, json: string): string {
  const schema = new AvroSchema(source)
  return schema.encodeDatum(avroFromJson(schema.root, parseJson(json), true)).toString('base64')
}

/** Returns the shortest cases in which Samsa and Java differ. */
function listDisagreements(key: keyof Answer): string[] {
  return cases
    .map(({ input, samsa }, index) => ({
      input,
      samsa: samsa[key],
      java: javaAnswers[index]![key],
    }))
    .filter(({ samsa, java }) => JSON.stringify(samsa) !== JSON.stringify(java))
    .filter(({ java }) => java[0] !== 'no decoder')
    .map((each) => JSON.stringify(each))
    .sort((a, b) => a.length - b.length)
    .slice(0, 5)
}

beforeAll(async () => {
  cases = generatePairs(PAIRS).map((pair) => createCase(pair))
  javaAnswers = await runAvroProgram<Answer>(
    'CompareAvro.java',
    cases.map(({ input }) => input),
  )
})

test('about half of the pairs are compatible, and the others have every type of incompatibility', () => {
  const compatible = javaAnswers.filter(({ incompatibilities }) => incompatibilities.length === 0)
  expect(compatible.length / PAIRS).toBeGreaterThan(0.4)
  expect(compatible.length / PAIRS).toBeLessThan(0.6)
  const found = javaAnswers.flatMap(({ incompatibilities }) => incompatibilities)
  expect(new Set(found.map((each) => each.split(' ')[0])).size).toBe(7)
})

test('the stored and the resolved texts equal those of Schema.toString', () => {
  expect(listDisagreements('texts')).toEqual([])
})

test('the incompatibilities have the types, paths and order of SchemaCompatibility', () => {
  expect(listDisagreements('incompatibilities')).toEqual([])
})

test("Java decodes an example with the writer's schema, and fails with the reader's", () => {
  expect(listDisagreements('examples')).toEqual([])
  const failing = javaAnswers.filter(({ examples }) => examples[0] === 'fails')
  expect(failing.length).toBeGreaterThan(PAIRS / 4)
})
