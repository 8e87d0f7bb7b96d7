/** What a node's pod does to its volumes before the node starts. An entry of its own: no broker loads the operator. */
import { existsSync } from 'node:fs'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type Logger, parseProperties } from '@samsa/base'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import { moveMetadataLog, sync } from './start-node-metadata.ts'

export { configFiles, mountPaths } from '../model/names.ts'

/** Beside `kafka-logN`: Samsa has begun this volume. */
const MARKER = 'written-by-samsa'
const META_PROPERTIES = 'meta.properties'

export interface NodeVolumes {
  readonly clusterId: string
  /** Each is a folder in the root of a volume of its own. */
  readonly logDirs: readonly string[]
  /** One of `logDirs`. */
  readonly metadataLogDir: string
  /** Formats one of `logDirs` by itself. */
  readonly format: (directory: string) => Promise<void>
}

/**
 * Marks and formats new volumes, and brings the metadata log to where it is looked for. Rejects with
 * `RefusedResourceError` before anything is written, or with the system's error.
 */
export async function prepareVolumes(volumes: NodeVolumes, logger: Logger): Promise<void> {
  const { clusterId, format, logDirs, metadataLogDir } = volumes
  const unmarked: string[] = []
  for (const directory of logDirs) {
    const volume = dirname(directory)
    const names = await readdir(volume)
    if (names.includes(MARKER)) await refuseOtherCluster(directory, clusterId)
    else {
      await refuseApacheData(volume, names)
      unmarked.push(volume)
    }
  }
  for (const volume of unmarked) {
    const text = 'Samsa has written this volume. Without this file it refuses to start on it.\n'
    await writeFile(join(volume, MARKER), text, { flush: true })
    await sync(volume)
  }
  // No pod starts without its volumes: one that is empty is a new disk, never one that is yet to be mounted.
  for (const directory of logDirs) if (!isFormatted(directory)) await format(directory)
  const from = await moveMetadataLog(logDirs, metadataLogDir)
  if (from !== undefined) logger.log('info', 'moved the metadata log', { from, to: metadataLogDir })
}

const isFormatted = (directory: string): boolean => existsSync(join(directory, META_PROPERTIES))

async function refuseApacheData(volume: string, names: readonly string[]): Promise<void> {
  for (const name of names.filter((one) => /^kafka-log\d+$/.test(one))) {
    if ((await readdir(join(volume, name))).length === 0) continue
    throw new RefusedResourceError(
      `${join(volume, name)} was written by Apache Kafka, and is left unchanged: Samsa lacks transactions and the ` +
        'new group protocols, which its data may need. Run it with Strimzi again, and copy the topics to a Samsa ' +
        'cluster of another name.',
    )
  }
}

async function refuseOtherCluster(directory: string, clusterId: string): Promise<void> {
  if (!isFormatted(directory)) return
  const meta = parseProperties(await readFile(join(directory, META_PROPERTIES), 'utf8'))
  const found = meta.ok ? meta.value.get('cluster.id') : undefined
  if (found === undefined || found === clusterId) return
  throw new RefusedResourceError(
    `${directory} belongs to the cluster ${found}, and this Kafka has the id ${clusterId}. To keep the data, ` +
      `write ${found} into status.clusterId of the Kafka and its pools. To begin empty, delete the ` +
      'PersistentVolumeClaims and the pod.',
  )
}
