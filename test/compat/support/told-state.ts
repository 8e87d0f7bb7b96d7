import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  describeTransactionsApi,
  describeTransactionsRequest,
  ErrorCode,
  offsetFetchApi,
  offsetFetchRequest,
  offsetFetchRequestGroup,
} from '@samsa/protocol'
import { eventually } from '../../support/eventually.ts'
import { PlainClient } from '../../support/plain-client.ts'
import { loginFile } from './client-settings.ts'
import { committedOffsets } from './committed-offsets.ts'
import { allTopics, type LogView, viewLogs } from './log-views.ts'
import type { ToolShell } from './tool-shell.ts'

/** A server on one of Apache Kafka's data samples, and the tools to ask it. */
export interface Asked {
  readonly shell: ToolShell
  /** Where the tools find their files. */
  readonly folder: string
  readonly port: number
  /** The listener that wants SCRAM credentials. */
  readonly saslPort: number
}

export type Answers = Readonly<Record<string, readonly string[]>>

/** All that Apache Kafka tells of a directory, but for what is named after `ADDED`. */
export interface ToldState {
  /** Lines of each command. */
  readonly security: Answers
  readonly topics: Answers
  readonly transactions: Answers
  readonly groups: Answers
  /** Committed offsets of each group, with epochs and metadata. */
  readonly offsets: Answers
  readonly logs: Readonly<Record<string, LogView>>
  /** What a consumer of committed records gets. */
  readonly committed: ReadonlyMap<string, readonly number[]>
}

/** Begins the names of all that Samsa adds. */
export const ADDED = 'by-samsa'
/** Groups that fall into every partition of `__consumer_offsets`. */
export const addedGroups: readonly string[] = Array.from(
  { length: 16 },
  (_, at) => `${ADDED}-${at}`,
)

/** In the samples; the passwords open the door only while the credentials are what they were. */
const users = { alice: 'SCRAM-SHA-256', bob: 'SCRAM-SHA-512' }
const transactionalIds: readonly string[] = ['txn-one', 'txn-two', 'txn-compacted', 'txn-open']

const configsOf = (entity: string): string => `kafka-configs --describe --entity-type ${entity}`
const tokensAs = (user: string): string =>
  `kafka-delegation-tokens --describe --owner-principal User:alice --command-config FOLDER/${user}`

const security: readonly string[] = [
  'kafka-acls --list',
  ...['users', 'clients', 'ips', 'users --entity-type clients'].map(configsOf),
  ...Object.keys(users).map(tokensAs),
]
const topics: readonly string[] = [
  'kafka-topics --describe',
  'kafka-features describe',
  ...['brokers', 'client-metrics'].map(configsOf),
]
const transactions: readonly string[] = [
  'kafka-transactions list',
  ...transactionalIds.map((id) => `kafka-transactions describe --transactional-id ${id}`),
]
const groups: readonly string[] = [
  'kafka-groups --list',
  configsOf('groups'),
  ...['consumer', 'share', 'streams'].flatMap((kind) =>
    ['--offsets', '--state', '--members --verbose'].map(
      (what) => `kafka-${kind}-groups --describe --all-groups ${what}`,
    ),
  ),
]

/** Gives alice a delegation token that bob may renew: those of the samples have long expired. */
export async function createToken(asked: Asked): Promise<void> {
  for (const [user, mechanism] of Object.entries(users)) {
    const login = { username: user, password: `${user}-secret`, mechanism }
    await writeFile(join(asked.folder, user), loginFile(login))
  }
  const options = '--max-life-time-period -1 --renewer-principal User:bob'
  await ask(asked, `kafka-delegation-tokens --create ${options} --command-config FOLDER/alice`)
  await eventually('bob knows the token', async () => {
    const lines = await ask(asked, tokensAs('bob'))
    return lines.some((line) => line.includes('[User:bob]')) || undefined
  })
}

export async function toldState(asked: Asked): Promise<ToldState> {
  const client = await PlainClient.open({ host: '127.0.0.1', port: asked.port })
  try {
    await coordinatorsReady(client)
    const logs = await viewLogs(client, await allTopics(client))
    const found = await askAll(asked, groups)
    const groupIds = found['kafka-groups --list']!.map((line) => line.split(' ')[0]!)
    return {
      logs,
      groups: found,
      offsets: await offsetsOf(client, groupIds),
      committed: await committedOffsets(
        `127.0.0.1:${asked.port}`,
        (partition) => logs[partition]!.lastStableOffset,
      ),
      security: await securityOf(asked),
      topics: await askAll(asked, topics),
      transactions: await askAll(asked, transactions),
    }
  } finally {
    client.close()
  }
}

/** ACLs, credentials, quotas and tokens, as the tools list them. */
export function securityOf(asked: Asked): Promise<Answers> {
  return askAll(asked, security)
}

/** Aborts the transaction that a producer left open years ago; its partitions have to be free of it. */
export async function endTransaction(asked: Asked): Promise<void> {
  await ask(asked, 'kafka-transactions forceTerminateTransaction --transactionalId txn-open')
  const client = await PlainClient.open({ host: '127.0.0.1', port: asked.port })
  const { topic } = (await allTopics(client)).find((it) => it.topic.name === 'transactional')!
  for (const partition of [0, 1]) {
    await eventually(`nothing is open in transactional-${partition}`, async () => {
      const { lastStableOffset, highWatermark } = await client.fetch(topic, partition, 0)
      return lastStableOffset === highWatermark || undefined
    })
  }
  client.close()
}

/** Until then Apache's tools are told of those groups and transactions that have been read. */
async function coordinatorsReady(client: PlainClient): Promise<void> {
  const wanted = addedGroups.map((groupId) => offsetFetchRequestGroup({ groupId, topics: null }))
  const ids = describeTransactionsRequest({ transactionalIds: [...transactionalIds] })
  await eventually('the coordinators are ready', async () => {
    const offsets = await client.ask(offsetFetchApi, offsetFetchRequest({ groups: wanted }))
    const { transactionStates } = await client.ask(describeTransactionsApi, ids)
    const answers = [...offsets.groups, ...transactionStates]
    return answers.every(({ errorCode }) => errorCode === ErrorCode.NONE) || undefined
  })
}

async function askAll(asked: Asked, commands: readonly string[]): Promise<Answers> {
  const answers: Record<string, readonly string[]> = {}
  for (const command of commands) answers[command] = await ask(asked, command)
  return answers
}

/** Each line once and sorted, since much is told in the order of a hash map. */
async function ask(asked: Asked, command: string): Promise<readonly string[]> {
  const [tool = '', ...rest] = command.split(' ')
  const port = command.includes('--command-config') ? asked.saslPort : asked.port
  const side = { bootstrap: `127.0.0.1:${port}`, controller: '', folder: asked.folder }
  const step = { tool, arguments: ['--bootstrap-server', 'BOOTSTRAP', ...rest] }
  const { exitCode, output } = await asked.shell.run(step, side)
  if (exitCode !== 0) throw new Error(`${command} ends with ${exitCode}: ${output}`)
  const lines = output.split('\n').map(comparable)
  return [...new Set(lines)].filter((line) => line !== '' && !line.includes(ADDED)).toSorted()
}

/** Without how far the metadata is, how long ago something was, and the order of credentials. */
function comparable(line: string): string {
  return line
    .replaceAll(/\s+/g, ' ')
    .trim()
    .replace(/ Epoch: \d+$/, '')
    .replace(/( \d{13}) \d+/, '$1')
    .replace(/(SCRAM-SHA-512=\S+), (SCRAM-SHA-256=\S+)/, '$2, $1')
}

/** What groups have committed, whoever is asked. */
export async function offsetsOf(
  client: PlainClient,
  groupIds: readonly string[],
): Promise<Answers> {
  const wanted = groupIds.map((groupId) => offsetFetchRequestGroup({ groupId, topics: null }))
  const answer = await client.ask(offsetFetchApi, offsetFetchRequest({ groups: wanted }))
  const offsets = answer.groups.map(({ groupId, topics: told }) => {
    const lines = told.flatMap(({ name, topicId, partitions }) =>
      partitions.map((partition) => [name, topicId, ...Object.values(partition)].join(' ')),
    )
    return [groupId, lines.toSorted()] as const
  })
  return Object.fromEntries(offsets)
}
