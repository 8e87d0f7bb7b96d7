import { lookup } from 'node:dns/promises'
import type { ConsumerOptions, ProducerOptions } from '@samsa/client'
import { createBatchTools, loadNodeAccelerators, createCredentialAccess } from '@samsa/client/node'
import {
  type ClientOptionsByKind,
  ClientPropertyError,
  readClientOptions,
} from '@samsa/client/properties'
import { UsageError } from '../frame/usage-error.ts'
import { createStallReporter } from '../connection/stall-reporter.ts'
import { buildToolOptions, readClientProperties } from './connect-tool.ts'
import {
  configException,
  describeException,
  JavaException,
  toJavaException,
} from './java-exception.ts'
import { parseJavaNumber, splitAsJava } from './java-text.ts'
import { splitAtEquals, type ToolArgs } from './tool-args.ts'
import type { ToolContext } from './tool.ts'

export type Properties = ReadonlyMap<string, string>

/** The Java producer's default `batch.size`. */
export const BATCH_BYTES_DEFAULT = 16_384

/** Properties that this module or `buildToolOptions` applies, and the serializers, which every tool replaces. */
const SEPARATE_KEY =
  /^(ssl\.|sasl\.|(security\.protocol|bootstrap\.servers|transactional\.id|group\.instance\.id|(key|value)\.(de)?serializer)$)/

const PARTITIONER = 'partitioner.class'
const partitionersByClass = new Map<string | undefined, 'roundRobin' | 'sticky'>([
  ['org.apache.kafka.clients.producer.RoundRobinPartitioner', 'roundRobin'],
  ['org.apache.kafka.clients.producer.UniformStickyPartitioner', 'sticky'],
])
const ASSIGNORS = 'partition.assignment.strategy'
const OTHER_ASSIGNOR =
  /^org\.apache\.kafka\.clients\.consumer\.(RoundRobin|Sticky|CooperativeSticky)Assignor$/

/** Returns the partitioner that `createToolProducer` must apply; undefined for the default one and unknown ones. */
export function partitionerOf(properties: Properties): 'roundRobin' | 'sticky' | undefined {
  return partitionersByClass.get(properties.get(PARTITIONER)?.trim())
}

/** Reads a properties file, if there is one, and then the `key=value` arguments that override it. */
export async function mergeProperties(
  path: string | undefined,
  pairs: readonly string[],
): Promise<Map<string, string>> {
  const properties = new Map(await readClientProperties(path))
  for (const [key, value = ''] of pairs.map(splitAtEquals)) properties.set(key, value)
  return properties
}

export function isTrue(properties: Properties, key: string, fallback: boolean = false): boolean {
  return (properties.get(key)?.trim().toLowerCase() ?? String(fallback)) === 'true'
}

export function readInteger(properties: Properties, key: string): number | undefined {
  const text = properties.get(key)?.trim()
  if (text === undefined) return undefined
  const value = parseJavaNumber(text)
  if (value !== undefined) return value
  throw configException(`Invalid value ${text} for configuration ${key}: Not a number of type INT`)
}

export function validateBootstrapServer(args: ToolArgs): void {
  const list = args.text('bootstrap-server')?.trim() ?? ''
  if (list === '') throw new UsageError('Error while validating the bootstrap address')
  if (splitAsJava(list, ',').every((address) => /:\d+$/.test(address))) return
  throw new UsageError('Please provide valid host:port like host1:9091,host2:9092')
}

export function requireOneOf(args: ToolArgs, one: string, other: string): void {
  if (args.has(one) !== args.has(other)) return
  throw new UsageError(`Exactly one of the following arguments is required: [${one}], [${other}]`)
}

export function forbidTogether(args: ToolArgs, one: string, other: string): void {
  if (!args.has(one) || !args.has(other)) return
  throw new UsageError(`Options --${one} and --${other} cannot be specified together.`)
}

/** Like `describeException`, but names the topic or group that ACLs deny, as the Java producer and consumer do. */
export function describeRecordException(
  error: Error,
  {
    topic,
    groupId,
  }: { readonly topic?: string | undefined; readonly groupId?: string | undefined },
): string {
  const { className } = toJavaException(error)
  if (topic !== undefined && className.endsWith('.TopicAuthorizationException')) {
    return new JavaException(className, `Not authorized to access topics: [${topic}]`).toString()
  }
  if (groupId !== undefined && className.endsWith('.GroupAuthorizationException')) {
    return new JavaException(className, `Not authorized to access group: ${groupId}`).toString()
  }
  return describeException(error)
}

export async function buildProducerOptions(
  context: ToolContext,
  properties: Properties,
  clientId: string,
): Promise<ProducerOptions> {
  return {
    batchBytesMax: BATCH_BYTES_DEFAULT,
    ...(await buildOptions(context, 'producer', properties, clientId)),
    transactionalId: properties.get('transactional.id'),
    transactionTimeoutMs: readInteger(properties, 'transaction.timeout.ms'),
  }
}

export async function buildConsumerOptions(
  context: ToolContext,
  properties: Properties,
  clientId: string,
): Promise<ConsumerOptions> {
  const groupId = properties.get('group.id')
  const groupInstanceId = properties.get('group.instance.id')
  return {
    ...(await buildOptions(context, 'consumer', properties, clientId)),
    ...(groupId !== undefined && { groupId }),
    ...(groupInstanceId !== undefined && { groupInstanceId }),
  }
}

async function buildOptions<Kind extends 'producer' | 'consumer'>(
  context: ToolContext,
  kind: Kind,
  properties: Properties,
  defaultClientId: string,
): Promise<ClientOptionsByKind[Kind]> {
  const { net, clock, random, bootstrap, security, clientId } = await buildToolOptions(
    context,
    new Map([['client.id', defaultClientId], ...properties]),
  )
  const none = new Map<string, string>()
  const others = new Map([...properties].filter(([key]) => !SEPARATE_KEY.test(key)))
  if (partitionerOf(properties) !== undefined) others.delete(PARTITIONER)
  // The assignor decides only which member reads a partition, and a tool is usually alone in its group.
  const assignors = others.get(ASSIGNORS)?.split(',')
  if (kind === 'consumer' && assignors?.every((name) => OTHER_ASSIGNOR.test(name.trim()))) {
    others.delete(ASSIGNORS)
    context.warn(
      `WARN ${ASSIGNORS}: using RangeAssignor instead, which any other member of the group must offer too.`,
    )
  }
  const tools = createBatchTools(loadNodeAccelerators())
  const byKind = await readClientOptions(
    { admin: none, producer: none, consumer: none, [kind]: others },
    { net, clock, random, tools, clientId, ...createCredentialAccess() },
  ).catch((error: unknown) => {
    if (!(error instanceof ClientPropertyError)) throw error
    throw configException(`Invalid value for configuration ${error.message}`)
  })
  // The clients retry an unreachable broker without end, but a misspelled host fails at once in Java.
  await Promise.any(bootstrap.map(({ host }) => lookup(host))).catch(() => {
    throw configException('No resolvable bootstrap urls given in bootstrap.servers')
  })
  const onStall = createStallReporter((line) => context.warn(`WARN ${line}`))
  return { ...byKind[kind], bootstrap, security, clientId, onStall }
}
