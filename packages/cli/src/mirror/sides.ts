import { addressText } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { Admin } from '@samsa/client'
import type { Properties } from '@samsa/connect/api'
import { parseAddresses } from '../connection/broker-options.ts'
import { commandConfigOf, readConnectionProperties } from '../connection/command-config.ts'
import { buildClusterOptions, connect } from '../connection/connect.ts'
import { duration } from '../frame/duration.ts'
import { type Option, text, type ValuesOf } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'

type SideName = 'from' | 'to'
type SideOptions = Readonly<
  Record<`${SideName}${'' | '-config' | '-alias'}`, Option<string | undefined>> & {
    timeout: Option<number>
  }
>
export type SideArgs = ValuesOf<SideOptions>

const section = 'Clusters, without a file'
const configOption = (side: string): Option<string | undefined> =>
  text({
    value: 'FILE',
    about: `Kafka client properties for the ${side}: security.protocol, ssl.*, sasl.*`,
    completes: 'file',
    section,
  })

/** The options that name the two clusters. */
export const sideOptions: SideOptions = {
  from: text({
    value: 'HOST:PORT',
    about: 'brokers of the source cluster, comma-separated',
    section,
    elsewhere: ['source', 'b', 'bootstrap-server'],
  }),
  to: text({
    value: 'HOST:PORT',
    about: 'brokers of the target cluster',
    section,
    elsewhere: ['target', 'destination'],
  }),
  'from-config': { ...configOption('source'), elsewhere: ['command-config', 'consumer.config'] },
  'to-config': { ...configOption('target'), elsewhere: ['producer.config'] },
  'from-alias': text({
    value: 'ALIAS',
    about: "the source's name, under which the target stores the mirror's state",
    without: 'the start of its cluster ID',
    section,
  }),
  'to-alias': text({
    value: 'ALIAS',
    about: "the target's name",
    without: 'the start of its cluster ID',
    section,
  }),
  timeout: duration({
    value: 'TIME',
    about: 'how long to wait for a cluster, such as 10s or 500ms',
    fallback: '10s',
  }),
}

export interface Side {
  readonly name: SideName
  /** `bootstrap.servers` and the security properties, with their placeholders resolved. */
  readonly connection: Properties
}

export interface ReachedSide extends Side {
  readonly clusterId: string
  readonly brokersCount: number
  readonly topics: readonly string[]
  readonly topicIds: readonly string[]
}

/** Connects to nothing. Rejects with `UsageError` or `CommandError`. */
export async function readSide(args: SideArgs, name: SideName): Promise<Side> {
  const path = args[`${name}-config`]
  const properties =
    path === undefined ? {} : Object.fromEntries(await readConnectionProperties(path))
  const servers = args[name] ?? properties['bootstrap.servers']?.replaceAll(/\b\w+:\/\//g, '')
  if (servers === undefined)
    throw new UsageError(
      `--${name} is missing. Name both clusters with --from and --to, or give a FILE.`,
    )
  const bootstrap = parseAddresses(servers, `--${name}`).map(addressText).join(',')
  return { name, connection: { ...properties, 'bootstrap.servers': bootstrap } }
}

/** Rejects with `CommandError` if the cluster is unreachable, since the address or the login is then probably wrong. */
export async function reachSide(args: SideArgs, side: Side): Promise<ReachedSide> {
  const path = args[`${side.name}-config`]
  const { bootstrap, security } = await commandConfigOf(
    new Map(Object.entries(side.connection)),
    path ?? '',
    createNodeDoors(),
  )
  const given = {
    'bootstrap-server': bootstrap,
    'command-config': undefined,
    timeout: args.timeout,
  }
  const options = { ...(await buildClusterOptions(given)), security }
  const admin = new Admin(options)
  try {
    await connect(admin, { ...given, 'command-config': path }, options, {
      address: `--${side.name}`,
      config: `--${side.name}-config`,
    })
    const [{ brokers, clusterId }, topics] = await Promise.all([
      admin.describeCluster(),
      admin.listTopics(),
    ])
    return {
      ...side,
      clusterId,
      brokersCount: brokers.length,
      topics: topics.map(({ name }) => name),
      topicIds: topics.map(({ topicId }) => topicId),
    }
  } finally {
    admin.close()
  }
}

export function withKeyPrefix(prefix: string, properties: Properties): Properties {
  return Object.fromEntries(Object.entries(properties).map(([key, value]) => [prefix + key, value]))
}
