import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { brokerHandlers } from '@samsa/broker'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { maskOutput, type ToolStep } from './support/apache-tools.ts'
import { BothBrokers } from './support/both-brokers.ts'
import { apisIn } from './support/tool-reports.ts'

const bootstrap = ['--bootstrap-server', 'BOOTSTRAP']
const topics = (...argv: string[]): ToolStep => ({
  tool: 'kafka-topics',
  arguments: [...bootstrap, ...argv],
})
const configs = (...argv: string[]): ToolStep => ({
  tool: 'kafka-configs',
  arguments: [...bootstrap, ...argv],
})
const groups = (...argv: string[]): ToolStep => ({
  tool: 'kafka-consumer-groups',
  arguments: [...bootstrap, ...argv],
})

const lines = Array.from({ length: 50 }, (_, index) => `h:${index}\tk${index}\tvalue ${index}`)

/** Tool commands that run in order against both Apache Kafka and Samsa. The output of each is compared. */
const steps: readonly (readonly [name: string, step: ToolStep])[] = [
  ['creates a topic', topics('--create', '--topic', 'story', '--partitions', '3')],
  [
    'creates a topic with configs and an assignment',
    topics(
      '--create',
      '--topic',
      'placed',
      '--replica-assignment',
      '1',
      '--config',
      'retention.ms=3600000',
    ),
  ],
  ['fails to create an existing topic', topics('--create', '--topic', 'story')],
  [
    'ignores an existing topic with --if-not-exists',
    topics('--create', '--topic', 'story', '--if-not-exists'),
  ],
  ['rejects an invalid topic name', topics('--create', '--topic', 'bad name')],
  [
    'rejects more replicas than brokers',
    topics('--create', '--topic', 'wide', '--replication-factor', '3'),
  ],
  ['rejects an unknown config', topics('--create', '--topic', 'odd', '--config', 'nonsense=1')],
  [
    'rejects a config value out of range',
    topics('--create', '--topic', 'odd', '--config', 'retention.ms=-5'),
  ],
  ['lists topics', topics('--list')],
  ['describes a topic', topics('--describe', '--topic', 'story')],
  ['describes a topic with overrides', topics('--describe', '--topics-with-overrides')],
  ['adds partitions', topics('--alter', '--topic', 'story', '--partitions', '4')],
  [
    'rejects a decrease of the partition count',
    topics('--alter', '--topic', 'story', '--partitions', '2'),
  ],
  ['describes the added partitions', topics('--describe', '--topic', 'story')],
  [
    'produces with keys and headers',
    {
      tool: 'kafka-console-producer',
      arguments: [...bootstrap, '--topic', 'placed', '--reader-property', 'parse.key=true'].concat(
        '--reader-property',
        'parse.headers=true',
      ),
      stdin: `${lines.join('\n')}\n`,
    },
  ],
  [
    'consumes keys, values, headers and offsets of a partition',
    {
      tool: 'kafka-console-consumer',
      arguments: [...bootstrap, '--topic', 'placed', '--partition', '0', '--offset', 'earliest']
        .concat('--max-messages', '50', '--formatter-property', 'print.key=true')
        .concat('--formatter-property', 'print.headers=true')
        .concat('--formatter-property', 'print.offset=true')
        .concat('--formatter-property', 'print.timestamp=true'),
    },
  ],
  [
    'consumes everything in a group',
    {
      tool: 'kafka-console-consumer',
      isUnordered: true,
      arguments: [...bootstrap, '--topic', 'placed', '--group', 'readers', '--from-beginning']
        .concat('--max-messages', '50', '--timeout-ms', '15000')
        .concat('--command-property', 'group.protocol=classic'),
    },
  ],
  ['lists groups', groups('--list')],
  ['describes a group', groups('--describe', '--group', 'readers')],
  ['describes the state of a group', groups('--describe', '--group', 'readers', '--state')],
  ['describes the members of a group', groups('--describe', '--group', 'readers', '--members')],
  ['fails to describe an unknown group', groups('--describe', '--group', 'nobody')],
  [
    'previews an offset reset',
    groups(
      '--reset-offsets',
      '--group',
      'readers',
      '--topic',
      'placed',
      '--to-earliest',
      '--dry-run',
    ),
  ],
  [
    'resets offsets',
    groups(
      '--reset-offsets',
      '--group',
      'readers',
      '--topic',
      'placed',
      '--shift-by',
      '-5',
      '--execute',
    ),
  ],
  ['describes the group after the reset', groups('--describe', '--group', 'readers')],
  ['deletes a group', groups('--delete', '--group', 'readers')],
  ['no longer lists the deleted group', groups('--list')],
  [
    'describes all configs of a topic',
    configs('--describe', '--entity-type', 'topics', '--entity-name', 'placed', '--all'),
  ],
  [
    'alters a config of a topic',
    configs(
      '--alter',
      '--entity-type',
      'topics',
      '--entity-name',
      'placed',
      '--add-config',
      'max.message.bytes=2000,segment.bytes=2000000',
    ),
  ],
  [
    'describes the altered configs',
    configs('--describe', '--entity-type', 'topics', '--entity-name', 'placed'),
  ],
  [
    'rejects an invalid config value',
    configs(
      '--alter',
      '--entity-type',
      'topics',
      '--entity-name',
      'placed',
      '--add-config',
      'max.message.bytes=many',
    ),
  ],
  [
    'deletes a topic config',
    configs(
      '--alter',
      '--entity-type',
      'topics',
      '--entity-name',
      'placed',
      '--delete-config',
      'max.message.bytes',
    ),
  ],
  [
    'prints end offsets',
    { tool: 'kafka-get-offsets', arguments: [...bootstrap, '--topic', 'placed'] },
  ],
  [
    'prints earliest offsets',
    { tool: 'kafka-get-offsets', arguments: [...bootstrap, '--topic', 'placed', '--time', '-2'] },
  ],
  [
    'deletes records',
    {
      tool: 'kafka-delete-records',
      isUnordered: true,
      arguments: [...bootstrap, '--offset-json-file', 'FOLDER/delete-records.json'],
    },
  ],
  [
    'prints the new log start offset',
    { tool: 'kafka-get-offsets', arguments: [...bootstrap, '--topic', 'placed', '--time', '-2'] },
  ],
  ['deletes a topic', topics('--delete', '--topic', 'story')],
  ['fails to delete the topic again', topics('--delete', '--topic', 'story')],
  ['lists the remaining topics', topics('--list', '--exclude-internal')],
]

const deleteRecords = {
  partitions: [{ topic: 'placed', partition: 0, offset: 10 }],
  version: 1,
}

describe('Apache Kafka’s tools print the same for Samsa as for Apache Kafka', () => {
  let both: BothBrokers

  beforeAll(async () => {
    both = await BothBrokers.start()
    await writeFile(join(both.directory, 'delete-records.json'), JSON.stringify(deleteRecords))
  })

  afterAll(() => both?.dispose())

  test.for(steps)('%s', async ([, step]) => {
    const { theirs, ours } = await both.runTool(step)
    expect(maskOutput(step, ours.output)).toBe(maskOutput(step, theirs.output))
    expect(ours.exitCode).toBe(theirs.exitCode)
  })

  test('lists exactly the supported APIs, with Apache Kafka’s names, keys and versions', async () => {
    const step = { tool: 'kafka-broker-api-versions', arguments: bootstrap }
    const { theirs, ours } = await both.runTool(step)
    const served = new Set(brokerHandlers.map(({ api }) => api.key))
    const expected = maskOutput(step, theirs.output)
      .split('\n')
      // Apache Kafka advertises client telemetry only with a plug-in.
      .map((line) => line.replace(/(?<=Telemetry\w*\(\d+\): )UNSUPPORTED/, '0 [usable: 0]'))
      .map((line) =>
        line.replace(/^( \w+\((\d+)\): )[^,]+(,?)$/, (whole, api, key, comma) =>
          served.has(Number(key)) ? whole : `${api}UNSUPPORTED${comma}`,
        ),
      )
    expect(maskOutput(step, ours.output).split('\n')).toEqual(expected)
    expect(apisIn(ours.output).size).toBe(served.size)
    expect([ours.exitCode, theirs.exitCode]).toEqual([0, 0])
  })
})
