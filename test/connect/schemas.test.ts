/** Exchanges records between Confluent's Python serializers and the CLI, the bridge and Connect's converters. */
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import {
  type Converter,
  type ConverterPlugin,
  Decimal,
  logicalTypes,
  parseConfig,
  type Properties,
  RetriableError,
  type Schema,
} from '@samsa/connect/api'
import { corePlugins } from '@samsa/connect/plugins'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { type InProcessBridge, startInProcessBridge } from '../e2e/support/in-process-bridge.ts'
import { type InProcessNode, startInProcessNode } from '../e2e/support/in-process-node.ts'
import { installPeer } from '../peers/releases.ts'
import { type Peer, startPeer } from '../peers/start-peer.ts'
import { commandsOf, fencesOf } from '../support/documents/fences.ts'
import { DocumentReader } from '../support/documents/reader.ts'

const ID = '9223372036854775807'
const common = { id: BigInt(ID), note: 'é😀' }
const formats = [
  {
    name: 'avro',
    converter: 'AvroConverter',
    schema: `{"type":"record","name":"shop.Order","fields":[{"name":"id","type":"long"},{"name":"note","type":["null","string"]},
      {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":30,"scale":2}},
      {"name":"at","type":{"type":"long","logicalType":"timestamp-micros"}}]}`,
    json: `{"id":${ID},"note":"é😀","price":-12345678901234567890.12,"at":1704067200123456}`,
    value: { ...common, price: new Decimal(-1234567890123456789012n, 2), at: 1704067200123456 },
  },
  {
    name: 'jsonschema',
    converter: 'JsonSchemaConverter',
    schema:
      '{"title":"Order","type":"object","properties":{"id":{"type":"integer"},"note":{"type":"string"}}}',
    json: `{"id":${ID},"note":"é😀"}`,
    value: common,
  },
  {
    name: 'protobuf',
    converter: 'ProtobufConverter',
    schema:
      'syntax = "proto3"; package shop; message Other {} message Order { int64 id = 1; string note = 2; }',
    json: `{"id":"${ID}","note":"é😀"}`,
    value: common,
  },
]

let registry: Peer<'registry'>
let node: InProcessNode
let bridge: InProcessBridge
let directory: string
let python: string

async function run(command: string, args: readonly string[], input: string = ''): Promise<string> {
  const running = promisify(execFile)(command, args, { timeout: 60_000 })
  running.child.stdin!.end(input)
  return (await running).stdout
}

function createConverter(name: string, properties: Properties): Converter {
  const plugin = corePlugins.find((each) => each.name.endsWith(`.${name}`)) as ConverterPlugin
  const { config } = parseConfig(plugin.config, properties)
  return plugin.create({ config, properties, logger: { log() {} } }, 'value')
}

const broker = (): string => `127.0.0.1:${node.address.port}`
const samsa = (args: readonly string[], input?: string): Promise<string> =>
  run(
    process.execPath,
    [
      'packages/cli/bin/start.mjs',
      ...args,
      '--bootstrap-server',
      broker(),
      '--schema-registry',
      registry.url,
    ],
    input,
  )
const post = (path: string, format: string, body: string) =>
  bridge.call(`POST ${path}`, body, { 'content-type': `application/vnd.kafka.${format}.v2+json` })

async function openConsumer(
  topic: string,
  format: string,
): Promise<() => ReturnType<InProcessBridge['call']>> {
  const path = `/consumers/${topic}-${format}`
  await bridge.call(`POST ${path}`, { name: 'c', format, 'auto.offset.reset': 'earliest' })
  await bridge.call(`POST ${path}/instances/c/assignments`, {
    partitions: [{ topic, partition: 0 }],
  })
  return () => bridge.call(`GET ${path}/instances/c/records?timeout=10000`)
}

beforeAll(async () => {
  python = join(await installPeer('python'), 'bin/python')
  directory = mkdtempSync(join(tmpdir(), 'samsa-schemas-'))
  registry = await startPeer('registry')
  node = await startInProcessNode(['offsets.topic.num.partitions=1'])
  bridge = await startInProcessBridge(node.address, [`schema.registry.url=${registry.url}`])
  return async () => {
    await bridge.stop()
    await node.dispose()
  }
})

afterAll(async () => {
  await registry.remove()
  rmSync(directory, { recursive: true })
})

test.for(formats)(
  "Confluent's $name serializers read what we write, and we read theirs",
  async (format) => {
    const { name: topic, json } = format
    const file = join(directory, topic)
    writeFileSync(file, format.schema)
    await samsa(
      [
        'produce',
        topic,
        '--value-format',
        topic,
        '--value-schema',
        file,
        '--value-message',
        'Order',
      ],
      json,
    )

    // Connect reads the CLI's record, and writes it with a schema of its own under another subject.
    const pollBytes = await openConsumer(topic, 'binary')
    const readLast = async (): Promise<Buffer> =>
      Buffer.from(((await pollBytes()).json as { value: string }[]).at(-1)!.value, 'base64')
    const converter = createConverter(format.converter, {
      'schema.registry.url': registry.url,
      'use.latest.version': `${topic === 'protobuf'}`,
    })
    const { value, schema } = await converter.decode(topic, await readLast())
    expect(value).toEqual(format.value)
    const written = Buffer.from(
      (await converter.encode(topic === 'protobuf' ? topic : `${topic}-connect`, value, schema))!,
    )
    await post(
      `/topics/${topic}`,
      'binary',
      JSON.stringify({ records: [{ value: written.toString('base64') }] }),
    )
    await readLast()

    const compared = await run(python, [
      join(import.meta.dirname, 'support/serializers.py'),
      topic,
      registry.url,
      broker(),
      topic,
      file,
    ])
    // Connect has no type for microseconds, so its Avro schema has a plain long, as that of Confluent's converter does.
    const second =
      topic === 'avro'
        ? expect.stringMatching(
            new RegExp(`${ID}.*Decimal\\('-12345678901234567890.12'\\).*1704067200123456`),
          )
        : 'equal'
    expect(compared.trim().split('\n')).toEqual(['equal', second])

    expect((await converter.decode(topic, await readLast())).value).toEqual(format.value)
    expect(await samsa(['consume', topic, '-e'])).toBe(`${json}\n`.repeat(3))
    expect((await (await openConsumer(topic, topic))()).text.split(ID)).toHaveLength(4)
  },
)

test("the bridge takes the requests of Confluent's REST Proxy, and reports a bad record", async () => {
  const sent = await post(
    '/topics/proxy',
    'avro',
    `{"value_schema":"\\"long\\"","records":[{"key":"k","value":${ID}}]}`,
  )
  expect(sent.json).toEqual({
    offsets: [{ partition: 0, offset: 0 }],
    key_schema_id: null,
    value_schema_id: expect.any(Number),
  })
  const rejected = await post('/topics/proxy', 'avro', '{"records":[{"value":1},{"value":"x"}]}')
  expect(rejected.json).toMatchObject({ error_code: 422, field: 'records[1].value' })
  await post('/topics/proxy', 'text', '{"records":[{"value":"plain"}]}')
  const poll = await openConsumer('proxy', 'avro')
  expect((await poll()).text).toContain(`"key":"k","value":${ID}`)
  expect((await poll()).json).toMatchObject({
    error_code: 406,
    message: expect.stringContaining('offset 1'),
  })
  await expect(samsa(['consume', 'proxy', '-e'])).rejects.toMatchObject({
    stdout: `${ID}\n`,
    stderr: expect.stringContaining('offset 1 of proxy-0'),
  })
  await expect(samsa(['produce', 'proxy'], '1\n"x"\n')).rejects.toMatchObject({
    stderr: expect.stringContaining('line 2, value'),
  })
})

test('the commands of docs/schemas.md work as documented', async () => {
  const [cli, http] = fencesOf(new URL('../../docs/schemas.md', import.meta.url)).map(commandsOf)
  const reader = new DocumentReader()
  onTestFinished(() => reader.close())
  for (const { line, text } of cli!) {
    const typed = text.replaceAll('http://localhost:8081', registry.url)
    expect(await reader.type({ line, text: typed })).toBeUndefined()
  }
  expect(reader.takePrinted()).toMatch(/\{"id":1,"price":19.99\}\n\{"id":2,"price":5(\.0)?\}/)
  const curl = http![0]!.text.replace('localhost:8080', bridge.url)
  expect(JSON.parse(await run('sh', ['-c', curl]))).toMatchObject({ offsets: [{ offset: 0 }] })
})

test.for(['BACKWARD', 'FULL'])(
  'the advice for a schema that %s refuses works, and old records stay readable',
  async (level) => {
    const path = `/config/${level}-value`
    const setLevel = (compatibility: string) =>
      fetch(registry.url + path, {
        method: 'PUT',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ compatibility }),
      })
    const start = () => createConverter('AvroConverter', { 'schema.registry.url': registry.url })
    const encode = ([v, schema]: [Decimal | number, Schema]) =>
      start().encode(
        level,
        { v },
        { type: 'struct', isOptional: false, fields: [{ name: 'v', schema }] },
      )
    const date: Schema = { type: 'int32', name: logicalTypes.date, isOptional: false }
    const decimal: Schema = {
      type: 'bytes',
      name: logicalTypes.decimal,
      parameters: { scale: '0' },
      isOptional: false,
    }
    const [before, after]: [Decimal | number, Schema][] =
      level === 'FULL'
        ? [
            [1, date],
            [2, { ...date, isOptional: true }],
          ]
        : [
            [new Decimal(1n, 0), decimal],
            [2, { type: 'int64', isOptional: false }],
          ]
    await setLevel(level)
    const old = await encode(before!)
    await expect(encode(after!)).rejects.toThrow(`{"compatibility":"NONE"} with PUT ${path}`)
    await setLevel('NONE')
    await encode(after!)
    await setLevel(level)
    expect((await start().decode(level, await encode(after!))).value).toEqual({ v: 2 })
    expect((await start().decode(level, old)).value).toEqual({ v: before![0] })
  },
)

// This test stops the registry, so it comes last.
test('a registry that is down is a retriable error that names it', async () => {
  const converter = createConverter('ProtobufConverter', { 'schema.registry.url': registry.url })
  const value = { id: BigInt(ID) }
  const schema: Schema = {
    type: 'struct',
    isOptional: false,
    fields: [{ name: 'id', schema: { type: 'int64', isOptional: false } }],
  }
  expect(
    (await converter.decode('row', await converter.encode('row', value, schema))).value,
  ).toEqual(value)
  await registry.kill()
  const failure = converter.encode('other', value, schema)
  await expect(failure).rejects.toThrow(RetriableError)
  await expect(failure).rejects.toThrow(registry.url)
})
