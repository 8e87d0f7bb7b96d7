import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createNodeDoors } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/server'
import { type DumpItem, kindOfFile, openDump } from '@samsa/log/inspect'
import { apacheSamples } from '@samsa/testkit/apache-samples'
import { expect, test } from 'vitest'
import { factText, jsonLine } from '../src/node/fact-text.ts'

const tools = createBatchTools(loadNodeAccelerators())
const { disk } = createNodeDoors()

async function factsOf(path: string): Promise<{ facts: DumpItem[]; fault: string }> {
  const dump = await openDump(disk, tools, path, kindOfFile(path)!, true)
  const facts: DumpItem[] = []
  for (;;) {
    const { done, value } = dump.facts.next()
    if (done !== true) {
      facts.push(value)
      continue
    }
    await dump.close()
    return { facts, fault: value }
  }
}

/** The data lines of kafka-dump-log's output, without Java's Optional wrappers. */
function factsIn(dump: string): string[] {
  return dump
    .split('\n')
    .filter((line) => /^(\| offset|baseOffset|offset|timestamp|producerId|version): /.test(line))
    .map((line) =>
      line
        .replace(/ \w+: OptionalLong\.empty/, '')
        .replace(/OptionalLong\[(\d+)\]/, '$1')
        .replace(/(?<= (Snapshot(Header|Footer)|KRaft(Version|Voters))) \{/, ': {')
        .replace(/ payload: <DELETE>$/, '')
        .replaceAll(/(?<=":\d+)\.0(?=[,}])/g, '')
        .replaceAll(/(?<="(salt|storedKey|serverKey)":")[^"]*/g, '[hidden]')
        .trimEnd(),
    )
}

/** Detects the dump of an empty index file, for which kafka-dump-log still prints one zero entry. */
function isEmptyIndex(path: string, lines: readonly string[]): boolean {
  return path.endsWith('index') && lines.length === 1 && /(position|timestamp): 0/.test(lines[0]!)
}

test('dump prints every Apache Kafka sample file as kafka-dump-log does', async () => {
  let files = 0
  for (const sample of readdirSync(apacheSamples)) {
    const dumps = join(apacheSamples, sample, 'dump')
    if (!existsSync(dumps)) continue
    for (const name of readdirSync(dumps, { recursive: true, encoding: 'utf8' })) {
      if (!name.endsWith('.txt')) continue
      const path = join(apacheSamples, sample, 'data', name.slice(0, -'.txt'.length))
      const expected = factsIn(readFileSync(join(dumps, name), 'utf8'))
      const { facts, fault } = await factsOf(path)
      // Compare only plain text, because `samsa dump` and kafka-dump-log print binary data and control characters
      // differently.
      const isPlain = (line: string): boolean => !/[\p{Cc}\ufffd]|\\[ubfnrt]|Base64: /u.test(line)
      const found = facts.map((fact) => factText(fact).trimEnd())
      const isDamaged = /(torn|corrupt)-0.*log.txt$/.test(name) && sample === 'single-killed'
      expect([path, fault !== '']).toEqual([path, isDamaged])
      if (isEmptyIndex(path, expected)) expected.pop()
      if (/corrupt-0.*log.txt$/.test(name) && isDamaged) expected.pop()
      expect([path, found.filter(isPlain)]).toEqual([path, expected.filter(isPlain)])
      files += 1
    }
  }
  expect(files).toBeGreaterThan(400)
})

test('dump prints the fields of the small text files', async () => {
  const node = join(apacheSamples, 'single-clean/data/node1')
  const first = async (name: string): Promise<unknown> =>
    (await factsOf(join(node, name))).facts[0]?.fields
  expect(await first('meta.properties')).toMatchObject({ version: '1', 'node.id': '1' })
  expect(await first('log-start-offset-checkpoint')).toEqual({
    topic: 'deleted-records',
    partition: 0,
    offset: 17,
  })
  expect(await first('epochs-0/leader-epoch-checkpoint')).toEqual({ epoch: 0, startOffset: 0 })
  expect(await first('plain-0/partition.metadata')).toHaveProperty('topicId')
  expect(await first('__cluster_metadata-0/quorum-state')).toMatchObject({ leaderId: 1 })
})

test('DEL and the C1 controls of a record are escaped too', () => {
  expect(factText({ kind: 'record', fields: { key: '\u007f\u009b' } })).toBe(
    '| key: \\u007f\\u009b\n',
  )
})

test('record contents cannot control the terminal or start a new line', () => {
  const fields = { payload: '\u001b[2J\nbaseOffset: 0', offset: 2n ** 60n }
  expect(factText({ kind: 'record', fields })).toBe(
    '| payload: \\u001b[2J\\nbaseOffset: 0 offset: 1152921504606846976\n',
  )
  expect(jsonLine(fields)).toBe(
    '{"payload":"\\u001b[2J\\nbaseOffset: 0","offset":1152921504606846976}\n',
  )
})
