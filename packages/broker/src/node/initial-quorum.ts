import { type Address, addressText } from '@samsa/base'
import { type InitialController, quorumEndpoints, type StaticConfig } from '@samsa/config'
import { FormatOptionError, type InitialVoter } from '@samsa/metadata'

/**
 * The initial voters of a new quorum: this node alone ('standalone'), a list of controllers, or those discovered
 * through `controller.quorum.bootstrap.servers` ('found').
 */
export type InitialQuorum = 'found' | 'standalone' | readonly InitialController[]

/** The controller port recorded in the voter set if the listener is configured with port 0. */
const CONTROLLER_PORT = 9093

/**
 * Returns the KRaft voters to write when formatting a node; null if they are static (`controller.quorum.voters`) or
 * will be discovered. If the user chose no initial quorum, a controller becomes the only voter, unless its
 * configuration suggests other controllers. Throws `FormatOptionError`, with Apache Kafka's message if there is
 * one.
 */
export function initialVotersOf(
  config: StaticConfig,
  chosen: InitialQuorum | undefined,
): readonly InitialVoter[] | null {
  if (config.quorumVoters.length > 0) {
    if (chosen === undefined || chosen === 'found') return null
    throw new FormatOptionError(
      'You cannot specify controller.quorum.voters and format the node with --initial-controllers or ' +
        '--standalone. If you want to use dynamic quorum, please remove controller.quorum.voters and ' +
        'specify controller.quorum.bootstrap.servers instead.',
    )
  }
  if (chosen === 'found' || (chosen === undefined && !config.isController)) return null
  if (chosen !== undefined && chosen !== 'standalone') return votersOf(config, chosen)
  const endpoints = quorumEndpoints(config, CONTROLLER_PORT)
  if (chosen === undefined && !isAlone(config, endpoints)) {
    throw new FormatOptionError(
      'Because controller.quorum.voters is not set on this controller, you must specify one of the ' +
        'following: --standalone, --initial-controllers, or --no-initial-controllers.',
    )
  }
  if (endpoints.length === 0) {
    throw new FormatOptionError('--standalone requires the controller role in process.roles.')
  }
  return [{ id: config.nodeId, endpoints, directoryId: undefined }]
}

function votersOf(
  config: StaticConfig,
  controllers: readonly InitialController[],
): readonly InitialVoter[] {
  const [name = ''] = config.controllerListenerNames
  return controllers.map(({ directoryId, host, id, port }) => ({
    id,
    endpoints: [{ name, host, port }],
    directoryId,
  }))
}

/**
 * Whether the controller bootstrap servers refer only to this node. A single address is assumed to be this node's,
 * unless auto-join is enabled. Otherwise, each address must match one of this node's endpoints.
 */
function isAlone(
  { bootstrapServers, parsed }: StaticConfig,
  endpoints: readonly Address[],
): boolean {
  const isJoining = parsed.get('controller.quorum.auto.join.enable')?.flag === true
  if (bootstrapServers.length === 1 && !isJoining) return true
  return bootstrapServers.every((server) => isOwn(server, endpoints))
}

/** Whether the configuration shows that the quorum has a controller other than this node. */
export function namesOtherControllers(config: StaticConfig): boolean {
  const { bootstrapServers, isController, listeners, nodeId, quorumVoters } = config
  if (!isController) return true
  if (quorumVoters.length > 0) return quorumVoters.some(({ id }) => id !== nodeId)
  const endpoints = quorumEndpoints(config, CONTROLLER_PORT)
  if (!isAlone(config, endpoints)) return true
  // A bootstrap server may refer to this node under any host name if this node's listener is bound to all
  // interfaces.
  const mayBeOwn = (server: Address): boolean =>
    isOwn(server, endpoints) ||
    listeners.some(
      ({ host, port }) => [0, server.port].includes(port) && ['', '0.0.0.0', '::'].includes(host),
    )
  return !bootstrapServers.every(mayBeOwn)
}

function isOwn({ host, port }: Address, endpoints: readonly Address[]): boolean {
  const isLocal = ['localhost', '127.0.0.1', '::1'].includes(host)
  return endpoints.some((own) => own.port === port && (isLocal || own.host === host))
}

/**
 * Returns a warning if a controller was formatted as a single-voter quorum by default, although its configuration
 * suggests that it should join an existing quorum.
 */
export function standaloneNotice(
  config: StaticConfig,
  chosen: InitialQuorum | undefined,
): string | undefined {
  if (chosen !== undefined || !config.isController || config.quorumVoters.length > 0)
    return undefined
  const endpoints = quorumEndpoints(config, CONTROLLER_PORT)
  const other = config.bootstrapServers.find((server) => !isOwn(server, endpoints))
  if (other === undefined) return undefined
  return (
    `node ${config.nodeId} was formatted as a standalone cluster. If ${addressText(other)} is another ` +
    "controller that this node should join, empty this node's log directories and format them with " +
    '--no-initial-controllers.'
  )
}
