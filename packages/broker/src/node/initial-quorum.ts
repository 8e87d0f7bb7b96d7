import { type Address, addressText } from '@samsa/base'
import { type InitialController, quorumEndpoints, type StaticConfig } from '@samsa/config'
import { FormatOptionError, type InitialVoter } from '@samsa/metadata'

/**
 * Who votes in a quorum that is about to be made: this node alone, these controllers, or whom it finds at
 * `controller.quorum.bootstrap.servers`.
 */
export type InitialQuorum = 'found' | 'standalone' | readonly InitialController[]

/** The controller port told to voters when the configuration leaves it to the system. */
const CONTROLLER_PORT = 9093

/**
 * The voters that formatting writes down; null where `controller.quorum.voters` names them or they are to be
 * found. Without `chosen` a controller stands alone if nobody else could be meant. Throws
 * `FormatOptionError`, in Apache Kafka's words where it has some.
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
    throw new FormatOptionError('--standalone is for controllers: process.roles has none.')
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
 * One address may be any name of this node, unless the node is set to join others; several are other
 * controllers unless each is plainly its own.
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
  // A listener on all addresses may have any host name.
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

/** What to tell when a controller was formatted to stand alone unasked, and may have been meant to join another. */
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
    `node ${config.nodeId} is formatted as a cluster by itself. If ${addressText(other)} is another controller that ` +
    'it should join, empty its log directories and format them with --no-initial-controllers.'
  )
}
