import { existsSync } from 'node:fs'
import { open, readFile, rename } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { dirname } from 'node:path'
import { assert } from '@samsa/base'
import { fetchHttps } from '@samsa/base/node'
import {
  createConnectService,
  type CreateHost,
  type NewConnector,
  type OffsetFiles,
  type PluginHost,
} from '@samsa/connect'
import { createThreadHost } from '@samsa/connect/node'
import type { ServiceDefinition } from '@samsa/service'

const files: OffsetFiles = {
  read: (path) =>
    readFile(path).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error
      return undefined
    }),
  async replace(path, bytes) {
    const file = await open(`${path}.tmp`, 'w')
    try {
      await file.writeFile(bytes)
      await file.sync()
    } finally {
      await file.close()
    }
    await rename(`${path}.tmp`, path)
    // A source drops the data before a stored offset, so a power loss must not bring the old file back.
    // Windows cannot sync a directory.
    if (process.platform === 'win32') return
    await using directory = await open(dirname(path), 'r')
    await directory.sync()
  },
}

/** The entry point of plug-in threads is next to this file, both in the sources and in the bundle. */
export function connectorWorkerUrl(): URL {
  const found = [
    new URL('./connector-worker.ts', import.meta.url),
    new URL('./connector-worker.cjs', import.meta.url),
  ].find((url) => existsSync(url))
  assert(
    found !== undefined,
    'connector-worker.ts or connector-worker.cjs must be next to this file',
  )
  return found
}

/** Returns an address rather than the host's name, which other containers often cannot resolve. */
export function findOwnAddress(): string {
  const addresses = Object.values(networkInterfaces()).flatMap((list) => list ?? [])
  return (
    addresses.find(({ family, internal }) => family === 'IPv4' && !internal)?.address ?? 'localhost'
  )
}

export const createHost: CreateHost = (worker, { logger, version }) =>
  createThreadHost({
    entry: connectorWorkerUrl(),
    worker,
    logger,
    version,
    variables: { ...process.env },
  })

/** Returns Kafka Connect with real files and a thread for each connector. */
export function connectService(connectors: readonly NewConnector[] = []): ServiceDefinition {
  return createConnectService(createHost, {
    files,
    fetchHttps,
    connectors,
    hostName: findOwnAddress(),
  })
}

/** Returns a worker without a REST API for one connector. `watch` wraps the worker's plug-in host. */
export function singleConnectorService(
  connector: NewConnector,
  watch: (host: PluginHost) => PluginHost,
): ServiceDefinition {
  return createConnectService((worker, context) => watch(createHost(worker, context)), {
    files,
    connectors: [connector],
    fetchHttps,
    servesRest: false,
  })
}
