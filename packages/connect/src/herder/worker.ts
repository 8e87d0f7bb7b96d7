import type { Logger } from '@samsa/base'
import { Admin } from '@samsa/client'
import type { KafkaClientOptions, ServiceContext } from '@samsa/service'
import type { Properties } from '../api/index.ts'
import { clientPropertiesOf, findForbiddenOverrides, findPlugin } from '../common/index.ts'
import type { PluginHost, PluginInfo } from '../host/plugin-host.ts'
import type { ClusterConfig } from '../settings/worker-config.ts'
import type { ConfigState, StoredConnector } from '../storage/config-state.ts'
import type { Log } from '../storage/log.ts'
import type { OffsetStore } from '../storage/offset-store.ts'
import type { StatusStore } from '../storage/status-store.ts'
import { RequestError } from './request-error.ts'
import type { Group } from './worker-group.ts'

/** The config, stores and group membership that the components of a Connect worker share. */
export interface Worker {
  readonly context: ServiceContext
  readonly logger: Logger
  readonly properties: Properties
  /** The settings of distributed mode, such as the group ID and internal topics. Undefined on a standalone worker. */
  readonly cluster: ClusterConfig | undefined
  readonly host: PluginHost
  readonly config: ConfigState
  readonly configLog: Log
  readonly statuses: StatusStore
  readonly offsets: OffsetStore
  readonly group: Group
  listPlugins(): Promise<readonly PluginInfo[]>
  /** Resolves the placeholders in a connector's config. Rejects with `SecurityConfigError`. */
  readonly resolveConfig: (config: Properties) => Promise<Properties>
}

export function connectorOf({ config }: Worker, name: string): StoredConnector {
  const connector = config.connectors.get(name)
  if (connector === undefined) throw new RequestError(404, `Connector ${name} not found`)
  return connector
}

export async function pluginOf(
  worker: Worker,
  config: Properties,
): Promise<PluginInfo | undefined> {
  return findPlugin(await worker.listPlugins(), ['source', 'sink'], config['connector.class'] ?? '')
}

/** Returns the options of clients that act for a connector, with its login. */
export async function clientsOf(
  { context, properties, resolveConfig }: Worker,
  config: Properties,
): Promise<KafkaClientOptions> {
  const resolved = await resolveConfig(config)
  const [forbidden] = findForbiddenOverrides(properties, resolved)
  if (forbidden !== undefined) throw new RequestError(400, forbidden.message)
  const of = (kind: keyof KafkaClientOptions): Map<string, string> =>
    clientPropertiesOf(kind, properties, resolved, `connector-${kind}-${config['name']}`)
  return await context.readClientOptions({
    admin: of('admin'),
    producer: of('producer'),
    consumer: of('consumer'),
  })
}

export async function withAdminOf<Value>(
  worker: Worker,
  config: Properties,
  use: (admin: Admin) => Promise<Value>,
): Promise<Value> {
  const admin = new Admin((await clientsOf(worker, config)).admin)
  return use(admin).finally(() => admin.close())
}
