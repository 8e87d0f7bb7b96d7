/** The stores of the tiered storage benchmarks, and single nodes that use them. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually } from '@samsa/test/eventually'
import { freePorts } from '@samsa/test/free-ports'
import { type Peer, startPeer } from '@samsa/test/peers/start-peer'
import { type ComparedBroker, DELETE_SOON, startSamsa } from '../compare/compared-brokers.ts'
import { runTool } from '../compare/run-tool.ts'
import { samsaProgram } from '../compare/samsa-program.ts'
import { SUSTAINED_SETTINGS } from '../loads/sustained-load.ts'

const BUCKET = 'tier'
const PLUG_IN = 'io.aiven.kafka.tieredstorage'
const WRITABLE_MS_MAX = 60_000
const LONE_METADATA = ['replication.factor', 'min.isr'].map(
  (key) => `rlmm.config.remote.log.metadata.topic.${key}=1`,
)

/** `S3` is SeaweedFS, which checks only MD5. MinIO checks the cheaper CRC-32, as Amazon S3 does. */
export const STORE_NAMES = ['folder', 'S3', 'MinIO'] as const
export type StoreName = (typeof STORE_NAMES)[number]

export interface Removable {
  remove(): Promise<void>
}

interface Store extends Removable {
  /** The server properties that enable tiered storage on this store. */
  readonly settings: readonly string[]
  readonly s3?: Peer<'s3' | 'minio'>
}

export interface StoreNode extends Removable {
  readonly broker: ComparedBroker
  readonly s3: Peer<'s3' | 'minio'> | undefined
  restart(): Promise<void>
  /** Returns the value of each series, by its name with its labels. */
  readMetrics(): Promise<ReadonlyMap<string, number>>
}

/** Settings for both Samsa and Apache Kafka, so that a benchmark does not wait for their timers. */
export const TIERING_SOON: readonly string[] = [
  ...SUSTAINED_SETTINGS,
  'remote.log.manager.task.interval.ms=1000',
  'rlmm.config.remote.log.metadata.topic.num.partitions=1',
]

/** Removes a store after its brokers, even if those failed to start. */
export function removeInTurn(removeBrokers: () => Promise<void>, store: Removable): Removable {
  return {
    remove: async () => {
      try {
        await removeBrokers()
      } finally {
        await store.remove()
      }
    },
  }
}

export function createFolder(): { readonly path: string } & Removable {
  const path = mkdtempSync(join(tmpdir(), 'samsa-tiered-'))
  return { path, remove: async () => rmSync(path, { recursive: true, force: true }) }
}

export async function openStore(name: StoreName): Promise<Store> {
  if (name === 'folder') {
    const folder = createFolder()
    const settings = settingsOf({
      'backend.class': `${PLUG_IN}.storage.filesystem.FileSystemStorage`,
      root: folder.path,
    })
    return { ...folder, settings }
  }
  const s3 = await startPeer(name === 'S3' ? 's3' : 'minio')
  try {
    await requestS3(s3, [''], ['--request', 'PUT'])
    // SeaweedFS can fail the first writes, while it creates its volumes.
    const write = () => requestS3(s3, ['ready'], ['--request', 'PUT', '--data', 'x'])
    await eventually('S3 takes writes', () => write().catch(() => undefined), WRITABLE_MS_MAX)
  } catch (error) {
    await s3.remove()
    throw error
  }
  const settings = settingsOf({
    'backend.class': `${PLUG_IN}.storage.s3.S3Storage`,
    's3.bucket.name': BUCKET,
    's3.endpoint.url': s3.url,
    's3.region': s3.region,
    'aws.access.key.id': s3.accessKey,
    'aws.secret.access.key': s3.secretKey,
  })
  return { settings, s3, remove: () => s3.remove() }
}

function settingsOf(storage: Readonly<Record<string, string>>): readonly string[] {
  return [
    ...TIERING_SOON,
    'remote.log.storage.system.enable=true',
    `remote.log.storage.manager.class.name=${PLUG_IN}.RemoteStorageManager`,
    ...Object.entries(storage).map(([key, value]) => `rsm.config.storage.${key}=${value}`),
  ]
}

/** Requests these paths of the bucket in turn. It uses curl, so that the baseline shares no code with Samsa. */
export function requestS3(
  { accessKey, region, secretKey, url }: Peer<'s3' | 'minio'>,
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

/** Starts a node with a new store of this kind, or without tiered storage. */
export async function startNode(
  storeName: StoreName | undefined,
  profileDirectory: string | undefined,
  settings: readonly string[] = [],
): Promise<StoreNode> {
  const program = await samsaProgram()
  const [port, httpPort] = await freePorts(2)
  const store = storeName === undefined ? undefined : await openStore(storeName)
  const folder = createFolder()
  const removeFiles = (): Promise<void> => folder.remove().then(() => store?.remove())
  const data = join(folder.path, 'data')
  const overrides = [
    ...DELETE_SOON,
    ...(store === undefined ? SUSTAINED_SETTINGS : [...store.settings, ...LONE_METADATA]),
    ...settings,
    `samsa.http.address=127.0.0.1:${httpPort}`,
  ].flatMap((one) => ['-o', one])
  const command = ['dev', '--port', String(port), '--data', data, ...overrides]
  const start = () => startSamsa(command, data, { program, profileDirectory })
  let broker = await start().catch(async (error: unknown) => {
    await removeFiles()
    throw error
  })
  return {
    get broker() {
      return broker
    },
    s3: store?.s3,
    restart: async () => {
      await broker.stop()
      broker = await start()
    },
    readMetrics: async () => {
      const text = await (await fetch(`http://127.0.0.1:${httpPort}/metrics`)).text()
      const samples = text.matchAll(/^(\w\S*) (\S+)$/gm)
      return new Map(samples.map(([, series, value]) => [series!, Number(value)]))
    },
    remove: () => broker.stop().then(removeFiles),
  }
}
