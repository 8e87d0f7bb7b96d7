import type { Logger } from '@samsa/base'
import {
  type ClusterNode,
  clusterNodeProperties,
  fastRebalanceProperties,
  WAIT_FOR_AUTO_CREATED_TOPICS,
  type RunningNode,
  type StaticConfig,
} from '@samsa/broker'
import {
  clusterIdAmong,
  ensurePortsFree,
  freePorts,
  nodeDirectoryIn,
  countNodesIn,
  startNodeThread,
  countStoredVoters,
} from '@samsa/broker/server'
import { logFastPaths } from './log-fast-paths.ts'
import { probeApiVersions } from './probe-api-versions.ts'
import { bootstrapText } from './client-listener.ts'
import { CommandError } from '../frame/command-error.ts'
import { loadConfigOrThrow, loadConfigAndWarn } from './load-config.ts'
import { areFormatted, formatNewDirectories } from './data-directory.ts'
import type { DockerListener } from '../local/docker-listener.ts'
import type { LocalSecurity } from '../local/local-security.ts'
import type { RunningService } from '../frame/run-until-stopped.ts'
import { explainStartFailure } from './start-failure.ts'

const HOST = 'localhost'
/**
 * Runs preferred leader election every 5 s instead of Kafka's five minutes. After a cluster restart, the node that
 * stopped last leads every partition until that election.
 */
const BALANCE_SOON = 'leader.imbalance.check.interval.seconds=5'

export interface DevClusterOptions {
  readonly brokers: number
  /** The parent of the nodes' data directories. */
  readonly directory: string
  /** The first node's port; the others use the following ports. 0 picks free ports. */
  readonly port: number
  readonly httpPort: number
  readonly overrides: readonly string[]
  readonly logger: Logger
  readonly security: LocalSecurity | undefined
  readonly docker?: DockerListener | undefined
  /** Runs once the data directories exist, even if the start then fails or is interrupted. */
  readonly onFormatted?: () => Promise<void>
}

/**
 * Throws `CommandError` if the directory has data for a different number of nodes, rather than starting a new
 * cluster in it.
 */
export function checkClusterDirectory(directory: string, brokers: number): void {
  const voters = countStoredVoters(directory)
  if (voters > 1) {
    throw new CommandError(
      `${directory} holds the data of one node of a ${voters}-node cluster: start all nodes with --brokers ` +
        `${voters} and the parent directory as --data.`,
    )
  }
  const count = countNodesIn(directory)
  if (count === 0 || count === brokers) return
  const has = count === 1 ? 'the data of a single node' : `the data of ${count} nodes`
  const option = count === 1 ? 'without --brokers' : `with --brokers ${count}`
  throw new CommandError(
    `${directory} holds ${has}: start it ${option}, or choose another directory with --data.`,
  )
}

/** A local Samsa cluster in which each node runs in its own worker thread. */
export class DevCluster implements RunningService {
  readonly nodes: readonly RunningNode[]
  readonly configs: readonly StaticConfig[]
  readonly failed: Promise<Error>

  private constructor(nodes: readonly RunningNode[], configs: readonly StaticConfig[]) {
    this.nodes = nodes
    this.configs = configs
    this.failed = Promise.race(nodes.map(({ failed }) => failed))
  }

  /** Formats new directories and starts all nodes concurrently. */
  static async start(options: DevClusterOptions, signal: AbortSignal): Promise<DevCluster> {
    const configs = await buildNodeConfigs(options)
    await formatAll(configs, options)
    await options.onFormatted?.()
    const { logger } = options
    // If one node cannot start, abort the others, which would otherwise wait for it.
    const givingUp = new AbortController()
    const either = AbortSignal.any([signal, givingUp.signal])
    const starting = configs.map((config, index) =>
      startNodeThread({
        config,
        logger,
        mayLackHttp: true,
        raisesLevels: true,
        signal: either,
      }).catch((error: unknown) => {
        givingUp.abort(explainStartFailure(error, config, options.port + index))
      }),
    )
    const nodes = (await Promise.all(starting)).filter((node) => node !== undefined)
    if (givingUp.signal.aborted) {
      await new DevCluster(nodes, configs).stop()
      throw givingUp.signal.reason
    }
    logFastPaths(logger, nodes[0]!)
    await Promise.all(nodes.map((node, at) => probeApiVersions(node, configs[at]!)))
    return new DevCluster(nodes, configs)
  }

  /** The comma-separated client addresses of all nodes. */
  get bootstrap(): string {
    return this.nodes.map((node, at) => bootstrapText(node, this.configs[at]!)).join(',')
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.leave()))
    await Promise.all(this.nodes.map((node) => node.stop()))
  }
}

/**
 * Formats the nodes' new log directories, reusing the cluster ID of any existing ones. Creates no directory if a
 * node's port is in use.
 */
async function formatAll(
  configs: readonly StaticConfig[],
  { port }: DevClusterOptions,
): Promise<void> {
  for (const [index, config] of configs.entries()) {
    if (areFormatted(config)) continue
    await ensurePortsFree(config).catch((error: unknown) => {
      throw explainStartFailure(error, config, port + index)
    })
  }
  let clusterId = await clusterIdAmong(configs.flatMap(({ logDirs }) => logDirs))
  for (const [index, config] of configs.entries()) {
    const formatting = { config, clusterId, portOption: port + index, optionOf: () => '--data' }
    clusterId = (await formatNewDirectories(formatting)).clusterId
  }
}

async function buildNodeConfigs(options: DevClusterOptions): Promise<readonly StaticConfig[]> {
  const { brokers, directory, httpPort, logger, overrides, port } = options
  // Choose the controller ports first, because every node's configuration lists the addresses of all KRaft voters.
  const controllerPorts = await freePorts(HOST, brokers)
  const nodes = controllerPorts.map((controllerPort, index): ClusterNode => ({
    id: index + 1,
    logDir: nodeDirectoryIn(directory, index + 1),
    host: HOST,
    port: port === 0 ? 0 : port + index,
    controllerPort,
  }))
  return nodes.map((node, index) => {
    const http = httpPort === 0 ? 0 : httpPort + index
    const properties = `${clusterNodeProperties(node, nodes)}\n${WAIT_FOR_AUTO_CREATED_TOPICS}\n${fastRebalanceProperties(overrides)}`
    const secured = options.security?.nodeProperties({ ...node, plainPort: 0 }) ?? ''
    const propertiesText = `${properties}\n${secured}${BALANCE_SOON}\nsamsa.http.address=${HOST}:${http}`
    const sources = {
      propertiesText: options.docker?.addTo(propertiesText) ?? propertiesText,
      overrides,
    }
    // Log config warnings only for the first node, because they are the same for all.
    return index === 0
      ? loadConfigAndWarn(sources, undefined, logger)
      : loadConfigOrThrow(sources, undefined)
  })
}
