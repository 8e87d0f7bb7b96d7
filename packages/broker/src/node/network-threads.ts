import type { Net } from '@samsa/base'
import type { NodeConfig } from '@samsa/config'
import { NetworkThreads } from '@samsa/network'
import { frameBudgetOf } from './limits.ts'
import type { NetworkThreadDefaults, NodeParts } from './node-parts.ts'

const COUNT_KEY = 'num.network.threads'
const ENABLE_KEY = 'samsa.network.threads.enable'
/** On fewer cores, network threads would only compete with the main thread and the disk's threads. */
const CORES_MIN = 4

/** Returns how many network threads a broker may run; 0 if its main thread serves all sockets. */
export function networkThreadsMaxOf(config: NodeConfig, defaults: NetworkThreadDefaults): number {
  const { given } = config.startup
  if (!(given.has(ENABLE_KEY) ? config.flag(ENABLE_KEY) : defaults.isEnabled)) return 0
  const count = config.number(COUNT_KEY)
  if (given.has(COUNT_KEY)) return count
  return defaults.cores < CORES_MIN ? 0 : Math.min(count, Math.floor(defaults.cores / 2))
}

/** Creates a broker's network threads, none of which is started yet. Returns undefined if the platform has none. */
export function createNetworkThreads(parts: NodeParts): NetworkThreads | undefined {
  const { doors, loggers, networkThreadDefaults, nodeConfig } = parts
  const door = doors.net.threads?.()
  if (door === undefined) return undefined
  return new NetworkThreads({
    net: doors.net,
    door,
    clock: doors.clock,
    logger: loggers.get('kafka.network'),
    threadsMax: nodeConfig.live((config) => networkThreadsMaxOf(config, networkThreadDefaults)),
    frameBytesMax: frameBudgetOf(nodeConfig).largeFramesBytesMax,
  })
}

/** Returns a network whose outgoing connections are served by the network threads. */
export function connectThrough(threads: NetworkThreads | undefined, net: Net): Net {
  if (threads === undefined) return net
  return {
    listen: (options, onConnection) => net.listen(options, onConnection),
    connect: (to, tls) => threads.connect(to, tls),
  }
}
