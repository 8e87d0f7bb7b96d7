/** Has pyarrow and DuckDB read the S3 sink's Parquet files, for generated schemas and rows. */
import { execFile } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual, promisify } from 'node:util'
import { Decimal, logicalTypes, type Schema, type Struct, type Value } from '@samsa/connect/api'
import { MemoryStore, place, runS3Sink } from '@samsa/connectors/sink-testing'
import fc from 'fast-check'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { installPeer } from '../peers/releases.ts'

const CODECS = ['none', 'snappy', 'gzip', 'brotli', 'zstd']
const SCRIPT = join(import.meta.dirname, 'support/read-parquet.py')

/** A schema, with a generator of its values. */
interface Generated {
  readonly schema: Schema
  readonly values: fc.Arbitrary<Value>
}

const leaf = (type: Schema['type'], values: fc.Arbitrary<Value>, more?: object): Generated => ({
  schema: { type, isOptional: false, ...more } as Schema,
  values,
})
const signed = (bits: number) => fc.integer({ min: -(2 ** (bits - 1)), max: 2 ** (bits - 1) - 1 })
const int32 = leaf('int32', signed(32))
const string = leaf('string', fc.string({ unit: 'binary' }))

function decimal(precision: number | undefined, scale: number): Generated {
  const max = 10n ** BigInt(precision ?? 38) - 1n
  const declared = precision === undefined ? {} : { 'connect.decimal.precision': `${precision}` }
  return leaf(
    'bytes',
    fc
      .oneof(fc.constantFrom(0n, max, -max), fc.bigInt(-max, max))
      .map((n) => new Decimal(n, scale)),
    { name: logicalTypes.decimal, parameters: { scale: `${scale}`, ...declared } },
  )
}

const leaves = [
  leaf('int8', signed(8)),
  leaf('int16', signed(16)),
  int32,
  leaf('int64', fc.oneof(fc.maxSafeInteger(), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n))),
  leaf('float32', fc.float()),
  leaf('float64', fc.oneof(fc.double(), fc.constantFrom(0, -0, NaN, Infinity))),
  leaf('boolean', fc.boolean()),
  string,
  leaf('string', fc.constantFrom('', 'a', 'é'.repeat(300))),
  leaf('bytes', fc.uint8Array()),
  leaf('int32', signed(24), { name: logicalTypes.date }),
  leaf('int32', fc.nat(86_399_999), { name: logicalTypes.time }),
  leaf('int64', fc.integer({ min: -1e15, max: 1e15 }), { name: logicalTypes.timestamp }),
  ...[9, 10, 18, 19, 38, undefined].map((precision) => decimal(precision, 2)),
  decimal(5, -3),
  decimal(2, 7),
]

const optional = ({ schema, values }: Generated): Generated => ({
  schema: { ...schema, isOptional: true },
  values: fc.option(values, { freq: 3 }),
})

function structOf(members: readonly Generated[]): Generated {
  const names = members.map(
    (_, index) => ['__proto__', '2024', 'a.b', 'größe'][index] ?? `f${index}`,
  )
  const values = fc.tuple(...members.map((member) => member.values))
  return leaf(
    'struct',
    values.map((all) => Object.fromEntries(names.map((name, index) => [name, all[index]]))),
    { fields: members.map(({ schema }, index) => ({ name: names[index], schema })) },
  )
}

function generateType(depth: number): fc.Arbitrary<Generated> {
  const choices = [fc.constantFrom(...leaves)]
  if (depth > 0) {
    const inner = generateType(depth - 1)
    choices.push(
      fc.array(inner, { minLength: 1, maxLength: 3 }).map(structOf),
      inner.map(({ schema, values }) =>
        leaf('array', fc.array(values, { maxLength: 3 }), { items: schema }),
      ),
      fc.tuple(fc.constantFrom(int32, string), inner).map(([key, { schema, values }]) =>
        leaf(
          'map',
          fc.array(fc.tuple(key.values, values), { maxLength: 3 }).map((pairs) => new Map(pairs)),
          { keys: key.schema, values: schema },
        ),
      ),
    )
  }
  const types = fc.oneof(...choices)
  return fc.oneof(types, types.map(optional))
}

/** Writes a value in a notation that JSON keeps exactly, and that tells the types apart. */
function describeValue(value: Value, schema: Schema): unknown {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value
  if (schema.type === 'struct')
    return schema.fields.map((field) => [
      field.name,
      describeValue((value as Struct)[field.name]!, field.schema),
    ])
  if (schema.type === 'array')
    return (value as Value[]).map((item) => describeValue(item, schema.items))
  if (schema.type === 'map')
    return [...(value as Map<Value, Value>)].map(([key, member]) => [
      describeValue(key, schema.keys),
      describeValue(member, schema.values),
    ])
  if (value instanceof Decimal) return `decimal ${value.toString()}`
  if (value instanceof Uint8Array) return `bytes ${Buffer.from(value).toString('hex')}`
  const number = value as number
  if (!schema.type.startsWith('float'))
    return `${schema.name?.split('.').at(-1)!.toLowerCase() ?? 'int'} ${number}`
  const bits = Buffer.alloc(8)
  bits.writeDoubleBE(number)
  return Number.isNaN(number) ? 'NaN' : `float ${bits.toString('hex')}`
}

let python = ''

beforeAll(async () => {
  python = join(await installPeer('parquet'), 'bin/python')
}, 600_000)

/** Writes each file with the sink, and returns the first row of each that a reader gets differently. */
async function listDifferences(
  files: readonly { readonly schema: Schema; readonly rows: readonly Value[] }[],
  readers: readonly string[] = ['pyarrow', 'duckdb'],
): Promise<unknown[]> {
  const differences = []
  const folder = await mkdtemp(join(tmpdir(), 'samsa-parquet-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const paths = files.map((_, index) => join(folder, `${index}.parquet`))
  for (const [index, { schema, rows }] of files.entries()) {
    const store = new MemoryStore()
    const sink = await runS3Sink(store, 'Parquet', {
      'flush.size': `${rows.length}`,
      'parquet.codec': CODECS[index % CODECS.length]!,
    })
    await sink.write(place(rows.map((value) => ({ value, valueSchema: schema }))))
    expect(sink.rejected).toEqual([])
    await writeFile(paths[index]!, store.list()[0]!)
  }
  for (const reader of readers) {
    const { stdout } = await promisify(execFile)(python, [SCRIPT, reader, ...paths], {
      maxBuffer: 2 ** 29,
    })
    const lines = stdout.split('\n')
    for (const [index, { schema, rows }] of files.entries()) {
      const read = JSON.parse(lines[index]!) as unknown[]
      const written = rows.map((row) => describeValue(row, schema))
      expect(read).toHaveLength(written.length)
      const at = written.findIndex((row, each) => !isDeepStrictEqual(row, read[each]))
      if (at >= 0) differences.push({ reader, schema, written: written[at], read: read[at] })
    }
  }
  return differences
}

const sampleFile = ({ schema, values }: Generated, numRuns: number, seed: number) => ({
  schema,
  rows: fc.sample(values, { numRuns, seed }),
})

test('every type has equal values, with every codec', async () => {
  const all = structOf([...leaves, ...leaves.map(optional)])
  expect(await listDifferences(CODECS.map((_, seed) => sampleFile(all, 200, seed)))).toEqual([])
})

test('nested types have equal values', async () => {
  const types = fc.array(generateType(3), { minLength: 1, maxLength: 4 }).map(structOf)
  expect(
    await listDifferences(
      fc.sample(types, 200).map((type, seed) => sampleFile(type, [1, 2, 40][seed % 3]!, seed)),
    ),
  ).toEqual([])
})

test('a file of several row groups and pages has equal values', async () => {
  const long = leaf(
    'string',
    fc.nat().map((number) => `${number} `.repeat(400)),
  )
  const list = leaf('array', fc.array(long.values, { maxLength: 2 }), { items: long.schema })
  expect(
    await listDifferences([sampleFile(structOf([int32, optional(long), optional(list)]), 2000, 1)]),
  ).toEqual([])
})

test('pyarrow reads decimals of more digits than DuckDB has', async () => {
  expect(
    await listDifferences([sampleFile(structOf([decimal(65, 30)]), 100, 1)], ['pyarrow']),
  ).toEqual([])
})
