/** The stores of tiered storage, and single nodes that use them. */
import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '@samsa/test/eventually'
import { freePorts } from '@samsa/test/free-ports'
import type { Peer } from '@samsa/test/peers/start-peer'
import { HOST } from '../kafka/clients.ts'
import { createDirectory, runTool } from '../runner/scope.ts'
import { type Broker, startDev } from './brokers.ts'
import { openPeer } from './processes.ts'
import type { SamsaProgram } from './samsa-program.ts'

const BUCKET = 'tier'
const PART_BYTES = 8 * 2 ** 20
const PLUG_IN = 'io.aiven.kafka.tieredstorage'
const LONE_METADATA = ['replication.factor', 'min.isr'].map(
  (key) => `rlmm.config.remote.log.metadata.topic.${key}=1`,
)

/** `S3` is SeaweedFS, which checks only MD5. MinIO checks the cheaper CRC-32, as Amazon S3 does. */
export const STORE_NAMES = ['folder', 'S3', 'MinIO'] as const
export type StoreName = (typeof STORE_NAMES)[number]
export type S3Peer = Peer<'s3' | 'minio'>

/** Settings for both Samsa and Apache Kafka, so that a benchmark does not wait for their timers. */
export const TIERING_SOON: readonly string[] = [
  'log.retention.check.interval.ms=250',
  'remote.log.manager.task.interval.ms=1000',
  'rlmm.config.remote.log.metadata.topic.num.partitions=1',
]

export interface Store {
  /** The server properties that enable tiered storage on this store. */
  readonly settings: readonly string[]
  readonly s3?: S3Peer
}

export interface StoreNode extends Broker {
  /** Returns the value of each series, by its name with its labels. */
  readMetrics(): Promise<ReadonlyMap<string, number>>
}

export async function openStore(name: StoreName): Promise<Store> {
  const settingsOf = (storage: Readonly<Record<string, string>>): string[] => [
    ...TIERING_SOON,
    'remote.log.storage.system.enable=true',
    `remote.log.storage.manager.class.name=${PLUG_IN}.RemoteStorageManager`,
    ...Object.entries(storage).map(([key, value]) => `rsm.config.storage.${key}=${value}`),
  ]
  if (name === 'folder')
    return {
      settings: settingsOf({
        'backend.class': `${PLUG_IN}.storage.filesystem.FileSystemStorage`,
        root: createDirectory(),
      }),
    }
  const s3 = await openPeer(name === 'S3' ? 's3' : 'minio')
  await requestS3(s3, [''], ['--request', 'PUT'])
  // SeaweedFS can fail the first writes, while it creates its volumes.
  await eventually(
    'S3 takes writes',
    () => requestS3(s3, ['ready'], ['--request', 'PUT', '--data', 'x']).catch(() => undefined),
    60_000,
  )
  const settings = settingsOf({
    'backend.class': `${PLUG_IN}.storage.s3.S3Storage`,
    's3.bucket.name': BUCKET,
    's3.endpoint.url': s3.url,
    's3.region': s3.region,
    'aws.access.key.id': s3.accessKey,
    'aws.secret.access.key': s3.secretKey,
  })
  return { settings, s3 }
}

/** Requests these paths of the bucket in turn. It uses curl, so that the baseline shares no code with Samsa. */
export function requestS3(
  { accessKey, region, secretKey, url }: S3Peer,
  paths: readonly string[],
  flags: readonly string[] = [],
): Promise<string> {
  return runTool('curl', [
    ...['--silent', '--fail', '--noproxy', '*', '--aws-sigv4', `aws:amz:${region}:s3`],
    ...['--user', `${accessKey}:${secretKey}`, '--header', 'x-amz-content-sha256:UNSIGNED-PAYLOAD'],
    ...flags,
    ...paths.map((path) => `${url}/${BUCKET}/${path}`),
  ])
}

/** Uploads objects of the size of Samsa's parts at a fixed rate, which loads the S3 server as tiering does. */
export async function uploadAtFixedRate(
  s3: S3Peer,
  megabytesPerSecond: number,
  seconds: number,
): Promise<void> {
  const file = join(createDirectory(), 'part')
  await writeFile(file, randomBytes(PART_BYTES))
  const perSecond = (megabytesPerSecond * 1e6) / PART_BYTES
  await requestS3(
    s3,
    [`part-[1-${Math.ceil(perSecond * seconds)}]`],
    ['--upload-file', file, '--rate', `${Math.round(60 * perSecond)}/m`],
  )
}

/** Returns a function that starts a node with this store, or without tiered storage. Each call uses the same data and ports. */
export async function prepareStoreNode(
  store: Store | undefined,
  own: readonly string[] = [],
  program?: SamsaProgram,
): Promise<() => Promise<StoreNode>> {
  const [port, httpPort] = await freePorts(2)
  const data = join(createDirectory(), 'data')
  const settings = [
    ...(store === undefined ? [] : [...store.settings, ...LONE_METADATA]),
    ...own,
    `samsa.http.address=${HOST}:${httpPort}`,
  ]
  const readMetrics = async (): Promise<Map<string, number>> => {
    const text = await (await fetch(`http://${HOST}:${httpPort}/metrics`)).text()
    return new Map(
      text.matchAll(/^(\w\S*) (\S+)$/gm).map(([, series, value]) => [series!, Number(value)]),
    )
  }
  return async () => ({
    ...(await startDev({ port: port!, data, settings, ...(program && { program }) })),
    readMetrics,
  })
}
