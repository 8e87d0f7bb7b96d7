/** Has pyarrow and DuckDB read the S3 sink's Parquet files, for generated schemas and rows. */
import { isDeepStrictEqual } from 'node:util'
import { Decimal, logicalTypes, type Schema, type Value } from '@samsa/connect/api'
import { MemoryStore, place, runS3Sink } from '@samsa/connectors/sink-testing'
import fc from 'fast-check'
import { beforeAll, expect, test } from 'vitest'
import { installPeer } from '../peers/releases.ts'
import { describeValue, readParquet } from './support/parquet-rows.ts'

const CODECS = ['none', 'snappy', 'gzip', 'brotli', 'zstd']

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

beforeAll(async () => void (await installPeer('parquet')), 600_000)

/** Writes each file with the sink, and returns the first row of each that a reader gets differently. */
async function listDifferences(
  files: readonly { readonly schema: Schema; readonly rows: readonly Value[] }[],
  readers: readonly string[] = ['pyarrow', 'duckdb'],
): Promise<unknown[]> {
  const differences = []
  const objects = []
  for (const [index, { schema, rows }] of files.entries()) {
    const store = new MemoryStore()
    const sink = await runS3Sink(store, 'Parquet', {
      'flush.size': `${rows.length}`,
      'parquet.codec': CODECS[index % CODECS.length]!,
    })
    await sink.write(place(rows.map((value) => ({ value, valueSchema: schema }))))
    expect(sink.rejected).toEqual([])
    objects.push(store.list()[0]!)
  }
  for (const reader of readers) {
    const tables = await readParquet(reader, objects)
    for (const [index, { schema, rows }] of files.entries()) {
      const read = tables[index]!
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
