/** Apache Kafka's Connect worker and MirrorMaker 2, an S3 server, a schema registry and Prometheus. */
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { installKafkaWithConnectors } from './kafka.ts'
import type { Launch } from './peer-process.ts'
import { installPeer } from './releases.ts'
import {
  formatSettings,
  HOST,
  LOGIN,
  type PeerSetup,
  type Settings,
  writeConfig,
} from './settings.ts'

export interface HttpInfo {
  readonly url: string
}

export interface S3Info extends HttpInfo {
  readonly region: string
  readonly accessKey: string
  readonly secretKey: string
}

const REQUEST_MS_MAX = 5000

/** The properties of a Connect worker. Apache Kafka's and Samsa's share them, so that one can replace the other. */
export function buildWorkerProperties(bootstrap: string, url: string): Settings {
  const topics = ['config', 'offset', 'status'].flatMap((kind): [string, string][] => [
    [`${kind}.storage.topic`, `connect-${kind}`],
    [`${kind}.storage.replication.factor`, '-1'],
  ])
  return {
    'bootstrap.servers': bootstrap,
    listeners: url,
    'group.id': 'connect',
    'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'offset.flush.interval.ms': 1000,
    ...Object.fromEntries(topics),
  }
}

export async function prepareConnect({
  directory,
  port,
  bootstrap,
  config,
}: PeerSetup): Promise<[Launch, HttpInfo]> {
  const kafka = await installKafkaWithConnectors()
  const url = `http://${HOST}:${port}`
  const properties = formatSettings({
    ...buildWorkerProperties(bootstrap!, url),
    'plugin.path': join(await installPeer('connect'), 'plugins'),
    'plugin.discovery': 'service_load',
    ...config,
  })
  const command = kafka.tool('connect-distributed', [
    writeConfig(directory, 'worker.properties', properties),
  ])
  return [{ command, isReady: () => respondsOk(`${url}/health`) }, { url }]
}

export async function prepareMirror({
  directory,
  bootstrap,
  target,
  config,
}: PeerSetup): Promise<[Launch, object]> {
  const topics = [
    'checkpoints.topic',
    'heartbeats.topic',
    'offset-syncs.topic',
    'config.storage',
    'offset.storage',
    'status.storage',
  ]
  const periodicTasks = [
    'refresh.topics',
    'refresh.groups',
    'sync.topic.configs',
    'sync.topic.acls',
    'sync.group.offsets',
    'emit.checkpoints',
  ]
  const properties = formatSettings({
    clusters: 'source,target',
    'source.bootstrap.servers': bootstrap!,
    'target.bootstrap.servers': target!,
    'source->target.enabled': true,
    'sync.group.offsets.enabled': true,
    // MirrorMaker 2 reads a worker's keys only with a cluster's name as their prefix.
    'source.plugin.discovery': 'service_load',
    'target.plugin.discovery': 'service_load',
    'target.offset.flush.interval.ms': 1000,
    'replication.factor': -1,
    ...Object.fromEntries(topics.map((topic) => [`${topic}.replication.factor`, -1])),
    ...Object.fromEntries(periodicTasks.map((task) => [`${task}.interval.seconds`, 5])),
    ...config,
  })
  const file = writeConfig(directory, 'mm2.properties', properties)
  const launch: Launch = {
    command: (await installKafkaWithConnectors()).tool('connect-mirror-maker', [file]),
    isReady: (readLog) => readLog().includes('Finished creating connector MirrorSourceConnector'),
  }
  return [launch, {}]
}

/** SeaweedFS runs four servers in one process, each with an HTTP port and a gRPC port. */
export const S3_PORT_COUNT = 8

export async function prepareS3({ directory, port, config }: PeerSetup): Promise<[Launch, S3Info]> {
  const weed = join(await installPeer('s3'), 'env/bin/weed')
  const url = `http://${HOST}:${port}`
  const keys = { accessKey: LOGIN.user, secretKey: LOGIN.password }
  const actions = ['Admin', 'Read', 'Write', 'List', 'Tagging']
  const identities = [{ name: LOGIN.user, credentials: [keys], actions }]
  const ports = ['s3', 'master', 'volume', 'filer'].flatMap((server, index): [string, number][] => [
    [`${server}.port`, port + 2 * index],
    [`${server}.port.grpc`, port + 2 * index + 1],
  ])
  await mkdir(join(directory, 'data'), { recursive: true })
  const flags = {
    dir: join(directory, 'data'),
    ip: HOST,
    'ip.bind': HOST,
    ...Object.fromEntries(ports),
    s3: true,
    's3.config': writeConfig(directory, 's3.json', [JSON.stringify({ identities })]),
    's3.port.iceberg': 0,
    's3.localSocket': 's3.sock',
    'filer.localSocket': 'filer.sock',
    'master.telemetry': false,
    'master.peers': 'none',
    'master.volumeSizeLimitMB': 256,
    'volume.max': 200,
    'volume.preStopSeconds': 0,
    ...config,
  }
  const hasVolumeServer = async (): Promise<boolean> => {
    const response = await fetch(`http://${HOST}:${port + 2}/dir/status`)
    return ((await response.json()) as { Topology: { Max: number } }).Topology.Max > 0
  }
  const launch: Launch = {
    command: [weed, ['server', ...formatSettings(flags, '-')]],
    isReady: async () => (await respondsOk(`${url}/healthz`)) && hasVolumeServer(),
  }
  return [launch, { url, region: 'us-east-1', ...keys }]
}

export async function prepareRegistry({ directory, port }: PeerSetup): Promise<[Launch, HttpInfo]> {
  const url = `http://${HOST}:${port}`
  const config = {
    server: { host: HOST, port },
    storage: { type: 'memory' },
    logging: { level: 'warn' },
  }
  const file = writeConfig(directory, 'config.yaml', [JSON.stringify(config)])
  const launch: Launch = {
    command: [join(await installPeer('registry'), 'bin/schema-registry'), ['-config', file]],
    isReady: () => respondsOk(`${url}/subjects`),
  }
  return [launch, { url }]
}

export async function preparePrometheus({
  directory,
  port,
  scrapeConfigs,
}: PeerSetup): Promise<[Launch, HttpInfo]> {
  const url = `http://${HOST}:${port}`
  const global = { scrape_interval: '1s', evaluation_interval: '1s' }
  const config = JSON.stringify({ global, scrape_configs: scrapeConfigs })
  const flags = {
    'config.file': writeConfig(directory, 'prometheus.yml', [config]),
    'storage.tsdb.path': join(directory, 'data'),
    'web.listen-address': `${HOST}:${port}`,
  }
  const launch: Launch = {
    command: [
      join(await installPeer('prometheus'), 'usr/bin/prometheus'),
      formatSettings(flags, '--'),
    ],
    isReady: () => respondsOk(`${url}/-/ready`),
  }
  return [launch, { url }]
}

export async function respondsOk(url: string): Promise<boolean> {
  const request = new AbortController()
  const timer = setTimeout(() => request.abort(), REQUEST_MS_MAX)
  return (await fetch(url, { signal: request.signal }).finally(() => clearTimeout(timer))).ok
}
