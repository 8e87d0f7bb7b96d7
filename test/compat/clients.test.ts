import { randomUUID } from 'node:crypto'
import { CompressionTypes, Kafka, logLevel } from 'kafkajs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { cleanedAtOnce, writeEmptied } from '../support/emptied-batches.ts'
import { eventually } from '../support/eventually.ts'
import { PlainClient } from '../support/plain-client.ts'
import { startCluster, type ClusterUnderTest } from './support/cluster-under-test.ts'
import {
  codecs,
  Member,
  complete,
  type Command,
  type Codec,
  type Judge,
  type ToldRecord,
} from './support/judge.ts'
import { judges, closeJudges } from './support/judges.ts'
import { Matrix } from './support/matrix.ts'
import { FORBIDDEN_TOPIC, GRANTED, SecuredNode } from './support/secured-node.ts'
import { type Access, headerOf, keyOf, valueOf } from './judges/support/line-protocol.ts'

const RECORDS = 100
/** Some clients wait 30 seconds before they retry a failed lookup. */
const READ_MS_MAX = 90_000
const matrix = new Matrix()
let cluster: ClusterUnderTest
const members: Member[] = []

beforeAll(async () => {
  cluster = await startCluster()
})

afterAll(async () => {
  for (const member of members) member.kill()
  await cluster.dispose()
  await closeJudges()
  process.stdout.write(`\n${matrix.toString()}\n`)
})

function join(judge: Judge, topic: string, group: string): Member {
  const member = new Member(judge, judge.memberCommand(cluster.bootstrap, topic, group))
  members.push(member)
  return member
}

async function send(judge: Judge, topic: string, codec: Codec, from: number, count: number) {
  await complete(judge, judge.produceCommand(cluster.bootstrap, topic, codec, from, count))
}

/** Produces gzip batches with kafkajs, for a topic that has its own `compression.type`. */
async function sendPlain(topic: string, from: number): Promise<void> {
  const kafka = new Kafka({ brokers: [cluster.bootstrap], logLevel: logLevel.NOTHING })
  const producer = kafka.producer()
  await producer.connect()
  const messages = Array.from({ length: RECORDS }, (_, index) => ({
    key: keyOf(from + index),
    value: valueOf(from + index),
    headers: { h: headerOf(from + index) },
  }))
  await producer.send({ topic, compression: CompressionTypes.GZIP, messages })
  await producer.disconnect()
}

/** Waits until the members together have reported every record in [from, to), each once and unchanged. */
async function expectRecords(judge: Judge, readers: readonly Member[], from: number, to: number) {
  const recordsOf = () => readers.flatMap((reader) => reader.records)
  const read = (): readonly ToldRecord[] | undefined => {
    const records = recordsOf()
    for (const reader of readers) expect(reader.hasExited, reader.said).toBe(false)
    return records.length >= to - from ? records : undefined
  }
  const what = `${judge.name} reads ${to - from} records`
  const told = await eventually(what, read, READ_MS_MAX).catch((error: Error) => {
    const said = readers.map((reader) => reader.said).join('\n')
    throw new Error(`${error.message}: ${recordsOf().length} were read\n${said}`, { cause: error })
  })
  const keys = told.map(({ key }) => Number(key.slice(1))).sort((a, b) => a - b)
  expect(keys).toEqual(Array.from({ length: to - from }, (_, index) => from + index))
  for (const { key, value, header } of told) {
    const index = Number(key.slice(1))
    expect(value).toBe(valueOf(index))
    // kcat gives all records of one invocation the header of the first record.
    expect([headerOf(index), headerOf(index - (index % RECORDS))]).toContain(header)
  }
}

async function createTopic(topic: string, config: Readonly<Record<string, string>> = {}) {
  const kafka = new Kafka({ brokers: [cluster.bootstrap], logLevel: logLevel.NOTHING })
  const admin = kafka.admin()
  await admin.connect()
  const configEntries = Object.entries(config).map(([name, value]) => ({ name, value }))
  await admin.createTopics({ topics: [{ topic, numPartitions: 2, configEntries }] })
  await admin.disconnect()
}

/**
 * Runs a test and records its result in the given cells of the matrix. Skips it, with the reason, if the client is
 * unavailable.
 */
async function step(
  judge: Judge,
  cells: readonly string[],
  skip: (condition: boolean, reason: string) => void,
  run: () => Promise<void>,
  access?: Access,
): Promise<void> {
  const missing = await judge.missing(access)
  if (missing !== undefined) {
    for (const cell of cells) matrix.set(judge.name, cell, 'unavailable')
    skip(true, missing)
    return
  }
  for (const cell of cells) matrix.set(judge.name, cell, 'FAILED')
  await run()
  for (const cell of cells) matrix.set(judge.name, cell, 'ok')
}

const named = judges.map((judge) => [judge.name, judge] as const)
const unique = randomUUID().slice(0, 8)

// Clients spend most of their time waiting for heartbeats and fetches, so they run concurrently.
describe.concurrent.each(named)('%s', (_name, judge) => {
  for (const codec of codecs) {
    if (!judge.codecs.includes(codec)) matrix.set(judge.name, codec, 'no codec')
  }

  test('produces with every codec it supports and consumes all records in a group', ({ skip }) =>
    step(judge, judge.codecs, skip, async () => {
      const topic = `${judge.name}-codecs-${unique}`
      await createTopic(topic)
      const member = join(judge, topic, `${topic}-group`)
      for (const [turn, codec] of judge.codecs.entries()) {
        await send(judge, topic, codec, turn * RECORDS, RECORDS)
      }
      await expectRecords(judge, [member], 0, judge.codecs.length * RECORDS)
      expect(member.assigned.length).toBe(2)
      await member.leave()
    }))

  test('consumes records that the broker recompressed with each of these codecs', ({ skip }) =>
    step(judge, ['broker codecs'], skip, async () => {
      const topics = judge.codecs.map((codec) => `${judge.name}-topic-${codec}-${unique}`)
      for (const [turn, codec] of judge.codecs.entries()) {
        const topic = topics[turn] ?? ''
        await createTopic(topic, { 'compression.type': codec === 'none' ? 'uncompressed' : codec })
        await sendPlain(topic, turn * RECORDS)
      }
      const member = join(judge, topics.join(','), `${judge.name}-topics-${unique}-group`)
      await expectRecords(judge, [member], 0, judge.codecs.length * RECORDS)
      expect(member.assigned.length).toBe(2 * topics.length)
      await member.leave()
    }))

  test('skips batches that compaction has emptied, and reads the remaining records once', ({
    skip,
  }) =>
    step(judge, ['compacted'], skip, async () => {
      const topic = `${judge.name}-compacted-${unique}`
      const [host = '', port] = cluster.bootstrap.split(':')
      const client = await PlainClient.open({ host, port: Number(port) })
      const made = await client.createTopic(topic, 1, cleanedAtOnce)
      await writeEmptied(client, made, 5 * RECORDS, (index) => ({
        key: Buffer.from(keyOf(index)),
        value: Buffer.from(valueOf(index)),
        headers: [{ key: Buffer.from('h'), value: Buffer.from(headerOf(index)) }],
      }))
      client.close()
      const member = join(judge, topic, `${topic}-group`)
      await expectRecords(judge, [member], 0, 5 * RECORDS)
      await member.leave()
      expect(member.records.length).toBe(5 * RECORDS)
    }))

  test('shares a topic between two members, and one takes over when the other leaves', ({ skip }) =>
    step(judge, ['two members'], skip, async () => {
      const topic = `${judge.name}-shared-${unique}`
      await createTopic(topic)
      const group = `${topic}-group`
      const first = join(judge, topic, group)
      await eventually('the first member owns both partitions', () => owns(first, 2))
      const second = join(judge, topic, group)
      await eventually('each member owns one partition', () => owns(first, 1) && owns(second, 1))
      await send(judge, topic, 'none', 0, RECORDS)
      await expectRecords(judge, [first, second], 0, RECORDS)
      await second.leave()
      await eventually('the remaining member owns both partitions again', () => owns(first, 2))
      await first.leave()
      expect(first.records.length + second.records.length).toBe(RECORDS)
    }))
})

describe('after a restart of the broker', () => {
  const topicOf = (judge: Judge): string => `${judge.name}-continued-${unique}`
  const committed = new Map<Judge, Promise<void>>()

  async function sendAndRead(judge: Judge, from: number): Promise<readonly ToldRecord[]> {
    const topic = topicOf(judge)
    await send(judge, topic, 'none', from, RECORDS)
    const member = join(judge, topic, `${topic}-group`)
    await expectRecords(judge, [member], from, from + RECORDS)
    await member.leave()
    return member.records
  }

  async function commit(judge: Judge): Promise<void> {
    if ((await judge.missing()) !== undefined) return
    await createTopic(topicOf(judge))
    await sendAndRead(judge, 0)
  }

  beforeAll(async () => {
    for (const judge of judges) committed.set(judge, commit(judge))
    // A failure is reported by that client's own test.
    await Promise.allSettled(committed.values())
    await cluster.restart()
  })

  test.concurrent.for(named)('%s resumes from its committed offsets', ([, judge], { skip }) =>
    step(judge, ['restart'], skip, async () => {
      await committed.get(judge)
      expect(await sendAndRead(judge, RECORDS)).toHaveLength(RECORDS)
    }),
  )
})

/** The text of each client's errors for an unauthorized topic and for a wrong password. */
const refusals: Readonly<Record<string, readonly [topic: string, password?: string]>> = {
  kafkajs: ['TOPIC_AUTHORIZATION_FAILED', 'KafkaJSSASLAuthenticationError'],
  platformatic: ['TOPIC_AUTHORIZATION_FAILED', 'AuthenticationError'],
  kcat: ['Topic authorization failed', 'SASL authentication error'],
  'confluent-kafka': ['TOPIC_AUTHORIZATION_FAILED', 'code=_AUTHENTICATION'],
  // kafka-python retries its first connection until it times out, whatever the error.
  'kafka-python': ['TopicAuthorizationFailedError'],
  java: ['TopicAuthorizationException', 'SaslAuthenticationException'],
  'franz-go': ['TOPIC_AUTHORIZATION_FAILED', 'SASL_AUTHENTICATION_FAILED'],
}

describe('on a node with TLS, SASL and ACLs', () => {
  let node: SecuredNode

  beforeAll(async () => {
    node = await SecuredNode.start()
    return () => node.dispose()
  })

  describe.concurrent.each(named)('%s', (name, judge) => {
    const [denied, wrongPassword] = refusals[name]!

    test.for(['SCRAM', 'mTLS'] as const)(
      'creates, produces and consumes with %s, and reports an authorization error for another topic',
      (way, { skip }) => {
        const { bootstrap, access } = node.entrance(way)
        const run = (command: Command) => complete(judge, judge.secured(command, access))
        const work = async (): Promise<void> => {
          const topic = `${GRANTED[way]}-${name}`
          await run(judge.createCommand(bootstrap, topic))
          await eventually(
            `${topic} exists`,
            async () => (await node.topics()).includes(topic) || undefined,
          )
          await run(judge.produceCommand(bootstrap, topic, 'none', 0, RECORDS))
          const member = new Member(
            judge,
            judge.secured(judge.memberCommand(bootstrap, topic, topic), access),
          )
          members.push(member)
          await expectRecords(judge, [member], 0, RECORDS)
          await member.leave()
          const forbidden = judge.produceCommand(bootstrap, FORBIDDEN_TOPIC, 'none', 0, 1)
          expect(await run(forbidden).catch(String)).toContain(denied)
        }
        return step(judge, [way], skip, work, access)
      },
    )

    if (wrongPassword === undefined) return

    test('fails with its authentication error if the password is wrong', ({ skip }) => {
      const { bootstrap, access } = node.entrance('SCRAM')
      const work = async (): Promise<void> => {
        // Some producers retry forever, and `kcat -L` always waits for its full timeout.
        const command =
          name === 'kcat'
            ? judge.produceCommand(bootstrap, GRANTED.SCRAM, 'none', 0, 1)
            : judge.createCommand(bootstrap, GRANTED.SCRAM)
        const said = await complete(
          judge,
          judge.secured(command, { ...access, password: 'wrong' }),
        ).catch(String)
        expect(said).toContain(wrongPassword)
        expect(said).toContain(`${name} exited with code 1:`)
        expect(said).not.toMatch(/timed out|Timeout(Error|Exception)/i)
      }
      return step(judge, ['wrong password'], skip, work, access)
    })
  })
})

/** Returns true if the member's latest assignment has `count` partitions, or undefined to keep waiting. */
function owns(member: Member, count: number): true | undefined {
  expect(member.hasExited, member.said).toBe(false)
  return member.assigned.length === count ? true : undefined
}
