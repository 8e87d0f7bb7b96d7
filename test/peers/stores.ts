/** MinIO, and the emulators of Google Cloud Storage and Azure Blob Storage. None of them reports to its maker. */
import { join } from 'node:path'
import type { Launch } from './peer-process.ts'
import { installPeer } from './releases.ts'
import { type HttpInfo, respondsOk, type S3Info } from './services.ts'
import { formatSettings, HOST, LOGIN, type PeerSetup } from './settings.ts'

export interface AzureInfo extends HttpInfo {
  readonly account: string
  readonly key: string
}

export async function prepareMinio({ directory, port }: PeerSetup): Promise<[Launch, S3Info]> {
  const url = `http://${HOST}:${port}`
  const launch: Launch = {
    command: [
      join(await installPeer('minio'), 'env/bin/minio'),
      ['server', '--quiet', `--address=${HOST}:${port}`, join(directory, 'data')],
    ],
    environment: {
      MINIO_ROOT_USER: LOGIN.user,
      MINIO_ROOT_PASSWORD: LOGIN.password,
      MINIO_BROWSER: 'off',
      MINIO_UPDATE: 'off',
    },
    isReady: () => respondsOk(`${url}/minio/health/cluster`),
  }
  return [launch, { url, region: 'us-east-1', accessKey: LOGIN.user, secretKey: LOGIN.password }]
}

export async function prepareGcs({ port }: PeerSetup): Promise<[Launch, HttpInfo]> {
  const url = `http://${HOST}:${port}`
  const flags = { scheme: 'http', host: HOST, port, backend: 'memory', 'external-url': url }
  const launch: Launch = {
    command: [join(await installPeer('gcs'), 'bin/fake-gcs-server'), formatSettings(flags, '-')],
    // The server links Google's client, whose default chain must not find a real metadata server.
    environment: { GCE_METADATA_HOST: `${HOST}:${port}` },
    isReady: () => respondsOk(`${url}/storage/v1/b`),
  }
  return [launch, { url }]
}

export async function prepareAzurite({ port }: PeerSetup): Promise<[Launch, AzureInfo]> {
  const [account, key] = [LOGIN.user, btoa(LOGIN.password)]
  const script = join(await installPeer('azurite'), 'node_modules/.bin/azurite-blob')
  const flags = ['--disableTelemetry', '--inMemoryPersistence', '--silent']
  const launch: Launch = {
    command: [process.execPath, [script, '--blobHost', HOST, '--blobPort', String(port), ...flags]],
    environment: {
      AZURITE_ACCOUNTS: `${account}:${key}`,
      APPLICATION_INSIGHTS_NO_STATSBEAT: 'true',
    },
    isReady: (readLog) => readLog().includes('successfully listens'),
  }
  return [launch, { url: `http://${HOST}:${port}/${account}`, account, key }]
}
