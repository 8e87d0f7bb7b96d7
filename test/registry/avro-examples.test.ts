import { parseSchema, StepBudget } from '@samsa/registry/formats'
import { parseJson } from '@samsa/serde'
import { avroFromJson, AvroSchema } from '@samsa/serde/avro'
import { type AvroType, branchNameOf, isNamed } from '@samsa/serde/avro-schema'
import { expect, test } from 'vitest'
import { generatePairs, type SchemaPair } from './avro-pairs.ts'

const PROMOTION = /^(int long|(int|long) float|(int|long|float) double|string bytes|bytes string)$/

function matchesName(reader: AvroType, writer: AvroType): boolean {
  if (!isNamed(reader) || !isNamed(writer)) return true
  return reader.name.simple === writer.name.simple || reader.aliases.has(writer.name.full)
}

/** Applies the specification's "Schema Resolution" to one value. avsc decides by the schemas alone, so any value fails. */
function canRead(reader: AvroType, writer: AvroType, value: unknown): boolean {
  const members = value as Record<string, unknown>
  if (writer.kind === 'union') {
    const [name, inner] = value === null ? ['null', null] : Object.entries(members)[0]!
    return canRead(
      reader,
      writer.branches.find((branch) => branchNameOf(branch) === name)!,
      inner,
    )
  }
  if (reader.kind === 'union') return reader.branches.some((each) => canRead(each, writer, value))
  if (reader.kind !== writer.kind) return PROMOTION.test(`${writer.kind} ${reader.kind}`)
  if (!matchesName(reader, writer)) return false
  if ('element' in reader && 'element' in writer)
    return Object.values(members).every((item) => canRead(reader.element, writer.element, item))
  if (reader.kind === 'fixed') return reader.size === (value as Buffer).length
  if (reader.kind === 'enum')
    return reader.symbols.has(value as string) || reader.default !== undefined
  if (reader.kind !== 'record' || writer.kind !== 'record') return true
  return reader.fields.values().every((field) => {
    const [written] = [field.name, ...field.aliases].flatMap(
      (name) => writer.fields.get(name) ?? [],
    )
    if (written === undefined) return field.default !== undefined
    return canRead(field.type, written.type, members[written.name])
  })
}

/** Checks the examples of a pair, and returns them. */
function expectBreakingExamples(pair: SchemaPair): (string | undefined)[] {
  const budget = new StepBudget()
  const examples = parseSchema(pair.reader, budget)
    .compare(parseSchema(pair.writer, budget), { policy: 'STRICT', isReaderNew: true, budget })
    .map(({ example }) => example)
  if (examples.length === 0) return examples
  const reader = new AvroSchema(pair.reader)
  const writer = new AvroSchema(pair.writer)
  for (const example of examples.filter((each) => each !== undefined)) {
    const context = `${example}\nreader: ${pair.reader.text}\nwriter: ${pair.writer.text}`
    const payload = writer.encode(avroFromJson(writer.root, parseJson(example), true))
    const value = writer.decode(payload)
    expect(writer.toJson(payload, true).toString(), context).toBe(example)
    expect(canRead(reader.root, writer.root, value), context).toBe(false)
    expect(canRead(writer.root, writer.root, value), context).toBe(true)
  }
  return examples
}

test('an example is what consume prints for a value that the writer writes and the reader fails on', () => {
  const examples = generatePairs(2000).flatMap((pair) => expectBreakingExamples(pair))
  expect(examples.filter((each) => each !== undefined).length / examples.length).toBeGreaterThan(
    0.9,
  )
})

test('the stored and the normalized text stay the same when they are parsed again', () => {
  for (const { reader } of generatePairs(1000)) {
    const parse = (text: string) => parseSchema({ ...reader, text }, new StepBudget())
    const schema = parse(reader.text)
    expect(parse(schema.text).text).toBe(schema.text)
    const normalized = parse(schema.normalize())
    expect(normalized.text).toBe(schema.normalize())
    expect(normalized.normalize()).toBe(schema.normalize())
  }
})
