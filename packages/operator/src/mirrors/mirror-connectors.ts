/**
 * Translates mirrors into connectors. Their names must be Strimzi's, because Connect stores offsets under a
 * connector's name.
 */
import type { ConnectorDefinition } from '../connectors/plan-connector.ts'
import type { Fields } from '../kube/objects.ts'
import { rackPlaceholder } from '../model/rack.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { identityKeys, isWorkerKey } from '../services/connect-config.ts'
import type { GivenSecrets } from '../services/given-secrets.ts'
import { checkBootstrapServers, configureConnection } from '../services/kafka-connection.ts'
import { listProperties, ServiceConfig } from '../services/service-config.ts'
import type { Mirror, MirrorCluster, MirrorLayout } from './mirror-layout.ts'

const PACKAGE = 'org.apache.kafka.connect.mirror'
const classes = [
  ['sourceConnector', 'MirrorSourceConnector'],
  ['checkpointConnector', 'MirrorCheckpointConnector'],
  ['heartbeatConnector', 'MirrorHeartbeatConnector'],
] as const

export interface MirrorConnectors {
  /** Their configs have only placeholders for secrets, so they do not depend on the values in the Secrets. */
  readonly connectors: readonly ConnectorDefinition[]
  /** The connections to the clusters, with the files that the placeholders refer to. */
  readonly clients: readonly ServiceConfig[]
}

/** Throws `InvalidResourceError`. */
export function defineMirrorConnectors(
  { spec, home, mirrors }: MirrorLayout,
  secrets: GivenSecrets,
): MirrorConnectors {
  const connectors = new Map<string, ConnectorDefinition>()
  const clients: ServiceConfig[] = []
  const connect = (side: 'source' | 'target', cluster: MirrorCluster): Fields => {
    const client = configureClient(cluster, cluster.path === home.path, secrets)
    clients.push(client)
    return Object.fromEntries(
      client.properties.map(([key, value]) => [`${side}.cluster.${key}`, value]),
    )
  }
  for (const mirror of mirrors) {
    const { source, target } = mirror
    const clusters = { ...connect('source', source), ...connect('target', target) }
    for (const [field, className] of classes) {
      const given = mirror.spec[field]
      if (given === undefined) continue
      const name = `${source.spec.alias}->${target.spec.alias}.${className}`
      const path = `${mirror.path}.${field}`
      const other = connectors.get(name)?.path
      if (other !== undefined) {
        throw new InvalidResourceError(
          `${other} and ${path} both describe the connector ${name}. Merge the two mirrors.`,
        )
      }
      const config = {
        ...clusters,
        ...given.config,
        ...filtersOf(mirror),
        ...(spec.rack && { 'consumer.client.rack': rackPlaceholder(spec.rack) }),
      }
      connectors.set(name, {
        name,
        path,
        spec: { ...given, class: `${PACKAGE}.${className}`, config },
      })
    }
  }
  return { connectors: [...connectors.values()], clients }
}

function configureClient(
  { spec, path }: MirrorCluster,
  isHome: boolean,
  secrets: GivenSecrets,
): ServiceConfig {
  checkBootstrapServers(spec, path)
  const client = new ServiceConfig(`cluster-${spec.alias}.`)
  client.set('alias', spec.alias)
  configureConnection(client, secrets, spec, path)
  client.replacePrefix('kafka.', [''])
  // As in Strimzi, the `config` of a source may replace any property of its connection.
  const isPassedOn = (key: string): boolean =>
    !isHome || (isWorkerKey(key) && identityKeys.every((one) => one.key !== key))
  client.setGiven('', listProperties(spec.config, isPassedOn))
  return client
}

function filtersOf({ spec }: Mirror): Fields {
  const filters = {
    topics: spec.topicsPattern,
    'topics.exclude': spec.topicsExcludePattern ?? spec.topicsBlacklistPattern,
    groups: spec.groupsPattern,
    'groups.exclude': spec.groupsExcludePattern ?? spec.groupsBlacklistPattern,
  }
  return Object.fromEntries(Object.entries(filters).filter(([, pattern]) => pattern !== undefined))
}
