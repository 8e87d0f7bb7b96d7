import { hash } from 'node:crypto'
import type { Properties } from '@samsa/connect/api'
import type { MirrorPlan } from '@samsa/mirror/dedicated'
import { CommandError } from '../frame/command-error.ts'
import { flag, type Option, texts, type ValuesOf } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'
import type { Runtime } from './load-runtime.ts'
import { planFile } from './mirror-file.ts'
import { type ReachedSide, reachSide, readSide, type SideArgs, withKeyPrefix } from './sides.ts'

const section = 'What to copy, without a file'

export const copyOptions: Readonly<
  Record<'topics' | 'exclude' | 'groups', Option<readonly string[]>> &
    Record<'prefix' | 'merge' | 'exactly-once', Option<boolean>>
> = {
  topics: texts({
    short: 't',
    value: 'REGEX',
    about: 'the topics to copy, comma-separated',
    without: 'all but the internal ones',
    section,
    elsewhere: ['topic', 'include', 'whitelist'],
  }),
  exclude: texts({
    value: 'REGEX',
    about: 'topics to leave out',
    section,
    elsewhere: ['blacklist'],
  }),
  groups: texts({
    value: 'REGEX',
    about: 'the groups whose offsets are translated',
    without: 'all but those of tools',
    section,
    elsewhere: ['group'],
  }),
  prefix: flag({
    about: 'name each copy ALIAS.TOPIC instead of TOPIC; needs both aliases',
    section,
  }),
  merge: flag({ about: 'also copy into the topics that have other records at the start', section }),
  'exactly-once': flag({
    about: 'copy in transactions, so that a crash repeats no record',
    section,
  }),
}

export type DirectArgs = SideArgs & ValuesOf<typeof copyOptions>

export interface DirectPlan {
  readonly plan: MirrorPlan
  /** The variables that the plan's placeholders name. */
  readonly secrets: Properties
  /** The config of the one flow, with the secrets in it. */
  readonly config: Properties
  /** The source's topics that the flow copies now. */
  readonly topics: readonly string[]
}

const ALIAS_LENGTH = 8
const SECRET_KEY = /(password|passphrase|secret|jaas\.config|keystore\.key)$/
const replicatedKinds = [
  '',
  'config.storage.',
  'offset.storage.',
  'status.storage.',
  'checkpoints.topic.',
  'offset-syncs.topic.',
]

/** Quick to react, and without heartbeats or offset syncs on the source, so that reading it is enough. */
const defaults: Properties = {
  'emit.heartbeats.enabled': 'false',
  'heartbeats.replication.enabled': 'false',
  'offset-syncs.topic.location': 'target',
  'sync.group.offsets.enabled': 'true',
  'sync.group.offsets.interval.seconds': '2',
  'emit.checkpoints.interval.seconds': '2',
  'refresh.topics.interval.seconds': '5',
  'refresh.groups.interval.seconds': '5',
  'sync.topic.configs.interval.seconds': '30',
  'sync.topic.acls.interval.seconds': '30',
  'offset.storage.partitions': '1',
  'status.storage.partitions': '1',
}

/** Plans `samsa mirror --from --to`, for which it reads both clusters. Rejects with `UsageError` or `CommandError`. */
export async function planDirectMirror(
  runtime: Runtime,
  args: DirectArgs,
  overrides: Properties,
): Promise<DirectPlan> {
  const { CLUSTER_ID_KEY, mirror } = runtime
  const sides = [await readSide(args, 'from'), await readSide(args, 'to')] as const
  if (args.prefix && (args['from-alias'] === undefined || args['to-alias'] === undefined))
    throw new UsageError(
      '--prefix needs --from-alias and --to-alias, because topic names then show which clusters a record has passed.',
    )
  const [source, target] = await Promise.all([reachSide(args, sides[0]), reachSide(args, sides[1])])
  const [intoTarget, intoSource] = await Promise.all([
    mirror.readStoredFlows(target.connection),
    // A login that may read only the topics to copy must be enough.
    mirror.readStoredFlows(source.connection).catch(() => []),
  ])
  const [from, to] = chooseAliases(args, source, target, intoTarget, CLUSTER_ID_KEY)
  const secrets: Record<string, string> = {}
  const hide = ({ connection, name }: ReachedSide): Properties =>
    hideSecrets(connection, name, secrets)
  const planWith = (
    connectionOf: (side: ReachedSide) => Properties,
    more: Properties = {},
  ): MirrorPlan => {
    const properties = {
      ...propertiesOf(args, target.brokersCount),
      clusters: `${from},${to}`,
      [`${from}->${to}.enabled`]: 'true',
      [`${from}->${to}.${CLUSTER_ID_KEY}`]: source.clusterId,
      ...withKeyPrefix(`${from}.`, connectionOf(source)),
      ...withKeyPrefix(`${to}.`, {
        ...connectionOf(target),
        'offset.flush.interval.ms': '1000',
        'exactly.once.source.support': args['exactly-once'] ? 'enabled' : 'disabled',
      }),
      ...more,
      ...overrides,
    }
    return planFile(runtime, { path: undefined, properties, warnings: [] })
  }
  const { config, properties } = planWith(({ connection }) => connection).flows.find(
    ({ isEnabled }) => isEnabled,
  )!
  const topics = runtime.selectTopics(config, source.topics)
  const remoteTopics = runtime.remoteTopicsOf(config, topics)
  const filled = await mirror.listFilledTopics(target.connection, remoteTopics)
  const conflict = runtime.findConflict({
    config,
    topics,
    source: { ...source, servers: source.connection['bootstrap.servers']!, flows: intoSource },
    target: { ...target, servers: target.connection['bootstrap.servers']!, flows: intoTarget },
    copied: await mirror.readCopiedTopics(target.connection, properties['offset.storage.topic']!),
    filled: args.merge ? [] : filled,
  })
  if (conflict !== undefined) throw new CommandError(conflict)
  // `--merge` covers only the topics that the user can see now, not one that is created next month.
  const merged = topics.filter((_, at) => filled.includes(remoteTopics[at]!))
  const patterns = merged.map((topic) => topic.replaceAll('.', '\\.')).join(',')
  const plan = planWith(hide, args.merge ? { 'samsa.merge.topics': patterns } : {})
  const renamed = runtime.keepsNames(config) ? describeRenamed(topics, remoteTopics) : []
  return {
    plan: { ...plan, warnings: [...plan.warnings, ...renamed] },
    secrets,
    config: { ...config, 'admin.timeout.ms': String(args.timeout) },
    topics,
  }
}

type Identified = Pick<ReachedSide, 'clusterId'>

/**
 * The target stores a mirror's offsets under the source's alias, so an earlier run's alias is kept. `flows` are those
 * that have run into the target. Throws `CommandError`.
 */
export function chooseAliases(
  args: Pick<DirectArgs, 'from-alias' | 'to-alias'>,
  source: Identified,
  target: Identified,
  flows: readonly Properties[],
  clusterIdKey: string,
): [from: string, to: string] {
  const listAliases = (isOwn: boolean): (string | undefined)[] =>
    flows
      .filter((flow) => clusterIdKey in flow && (flow[clusterIdKey] === source.clusterId) === isOwn)
      .map((flow) => flow['source.cluster.alias'])
  const earlier = listAliases(true)
  const isOneCluster = source.clusterId === target.clusterId
  const from =
    args['from-alias'] ??
    (earlier.length === 1 ? earlier[0] : earlier.find((alias) => alias === longAliasOf(source))) ??
    chooseAlias(source, listAliases(false))
  const to = args['to-alias'] ?? chooseAlias(target, isOneCluster ? [] : [from])
  if (from === to)
    throw new CommandError(
      `--from and --to have the same ${isOneCluster && !args['from-alias'] ? 'cluster ID' : 'alias'}. If they are different clusters, give them different names with --from-alias and --to-alias.`,
    )
  return [from, to]
}

function describeRenamed(topics: readonly string[], remoteTopics: readonly string[]): string[] {
  return topics.flatMap((topic, at) =>
    remoteTopics[at] === topic
      ? []
      : `Topic ${topic} is copied to ${remoteTopics[at]}, because MirrorMaker renames every topic whose name ends in heartbeats.`,
  )
}

function chooseAlias(side: Identified, taken: readonly (string | undefined)[]): string {
  return taken.includes(shortAliasOf(side)) ? longAliasOf(side) : shortAliasOf(side)
}

function shortAliasOf({ clusterId }: Identified): string {
  return clusterId.replaceAll(/[^a-z0-9]/gi, '').slice(0, ALIAS_LENGTH)
}

/** Tells apart clusters whose IDs begin alike. */
function longAliasOf(side: Identified): string {
  return shortAliasOf(side) + hash('sha256', side.clusterId).slice(0, ALIAS_LENGTH)
}

function propertiesOf(args: DirectArgs, brokersCount: number): Properties {
  const factor = String(Math.min(3, brokersCount))
  return {
    ...defaults,
    ...Object.fromEntries(replicatedKinds.map((kind) => [`${kind}replication.factor`, factor])),
    'config.providers': 'env',
    'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    'replication.policy.class': `org.apache.kafka.connect.mirror.${args.prefix ? 'Default' : 'Identity'}ReplicationPolicy`,
    'topics.exclude': [
      'mm2.*\\.internal',
      '.*\\.checkpoints\\.internal',
      '.*\\.replica',
      '__.*',
      ...args.exclude,
    ].join(','),
    ...(args.topics.length > 0 && { topics: args.topics.join(',') }),
    ...(args.groups.length > 0 && { groups: args.groups.join(',') }),
  }
}

/** Replaces secrets with placeholders, because the connectors' configs are stored in a topic of the target. */
function hideSecrets(
  connection: Properties,
  side: string,
  secrets: Record<string, string>,
): Properties {
  return Object.fromEntries(
    Object.entries(connection).map(([key, value]) => {
      if (!SECRET_KEY.test(key)) return [key, value]
      const variable = `MIRROR_${side}_${key}`.toUpperCase().replaceAll('.', '_')
      secrets[variable] = value
      return [key, `\${env:${variable}}`]
    }),
  )
}
