import { silentLogger, type Doors, type Logger } from '@samsa/base'
import {
  formatNode,
  loneNodeConfig,
  type OpenTier,
  startNode,
  type RunningNode,
  type StaticConfig,
} from '@samsa/broker'
import { ClientConnection } from '@samsa/client'
import { createChecksum, createCompression, type BatchTools } from '@samsa/protocol'
import type { SimHost } from '@samsa/testkit'

export const PORT = 9092
export const DATA = '/data'

/** Saves the CPU time of creating 100 partitions, and of two metadata records for each second that a test waits. */
const cheapConfigs: readonly string[] = [
  'offsets.topic.num.partitions=3',
  'transaction.state.log.num.partitions=3',
  'metadata.max.idle.interval.ms=10000',
]

/** Creates checksum and compression tools without native code, so that a run is identical on every machine. */
export function simulatedTools(): BatchTools {
  return {
    checksum: createChecksum({ native: undefined }),
    compression: createCompression({ lz4WasmBytes: undefined, reuseContexts: false }),
  }
}

export function simulatedConfig(overrides: readonly string[] = []): StaticConfig {
  return loneNodeConfig({
    logDir: DATA,
    host: '',
    port: PORT,
    overrides: [...cheapConfigs, ...overrides],
  })
}

export async function formatHost(doors: Doors): Promise<void> {
  await formatNode({ config: simulatedConfig(), doors, tools: simulatedTools() })
}

export function startSimulatedNode(
  host: SimHost,
  overrides: readonly string[] = [],
  logger: Logger = silentLogger,
  openTier?: OpenTier,
): Promise<RunningNode> {
  return startNode({
    config: simulatedConfig(overrides),
    doors: host.doors,
    logger,
    openTier,
    tools: simulatedTools(),
  })
}

export function connectFrom(client: SimHost, node: SimHost): Promise<ClientConnection> {
  return ClientConnection.open(
    { host: node.name, port: PORT },
    {
      net: client.doors.net,
      clock: client.doors.clock,
      clientId: client.name,
      requestMsMax: 30_000,
      responseBytesMax: 64 * 1024 * 1024,
    },
  )
}
