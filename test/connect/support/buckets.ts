/** Starts each packaged store, and creates the bucket `tier` in it without Samsa's code. */
import { createHmac } from 'node:crypto'
import { S3mini } from 's3mini'
import { expect, vi } from 'vitest'
import { startPeer } from '../../peers/start-peer.ts'

export interface Bucket {
  /** The store's URL, with the prefix `cluster/`. */
  readonly location: string
  /** The credentials as variables, and as keys after `rsm.config.storage.`. */
  readonly env: Readonly<Record<string, string>>
  readonly keys: Readonly<Record<string, string>>
  /** Reads an object with a client that shares no code with Samsa. */
  download(key: string): Promise<ArrayBuffer>
  remove(): Promise<void>
}

export async function startS3Bucket(name: 's3' | 'minio'): Promise<Bucket> {
  const peer = await startPeer(name)
  const { accessKey: accessKeyId, secretKey: secretAccessKey, region, url } = peer
  const client = new S3mini({ accessKeyId, secretAccessKey, region, endpoint: `${url}/tier` })
  await client.createBucket()
  // SeaweedFS can fail the first write to a bucket, while it creates volumes.
  await vi.waitFor(() => client.putObject('ready', 'x'), 120_000)
  return {
    location: `s3://tier/cluster?endpoint=${url}`,
    env: { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey },
    keys: { 'aws.access.key.id': accessKeyId, 'aws.secret.access.key': secretAccessKey },
    download: async (key) => (await client.getObjectArrayBuffer(key))!,
    remove: () => peer.remove(),
  }
}

export async function startGcsBucket(): Promise<Bucket> {
  const peer = await startPeer('gcs')
  const buckets = `${peer.url}/storage/v1/b`
  expect((await fetch(buckets, { method: 'POST', body: '{"name":"tier"}' })).status).toBe(200)
  return {
    location: `gs://tier/cluster?endpoint=${peer.url}&credentials=false`,
    env: {},
    keys: { 'gcs.credentials.json': '{"access_token":"secret-token"}' },
    download: async (key) =>
      (await fetch(`${buckets}/tier/o/${encodeURIComponent(key)}?alt=media`)).arrayBuffer(),
    remove: () => peer.remove(),
  }
}

export async function startAzureBucket(): Promise<Bucket> {
  const peer = await startPeer('azurite')
  const { url, account, key } = peer
  const grant = { sp: 'rwdlc', ss: 'b', srt: 'sco', se: '2999-01-01T00:00:00Z', sv: '2019-12-12' }
  const signed = [account, grant.sp, grant.ss, grant.srt, '', grant.se, '', '', grant.sv, '']
  const sig = createHmac('sha256', Buffer.from(key, 'base64'))
    .update(signed.join('\n'))
    .digest('base64')
  const sas = new URLSearchParams({ ...grant, sig }).toString()
  expect((await fetch(`${url}/tier?restype=container&${sas}`, { method: 'PUT' })).status).toBe(201)
  return {
    location: `az://tier/cluster?endpoint=${url}`,
    env: { AZURE_STORAGE_ACCOUNT: account, AZURE_STORAGE_KEY: key },
    keys: { 'azure.sas.token': sas },
    download: async (name) => (await fetch(`${url}/tier/${name}?${sas}`)).arrayBuffer(),
    remove: () => peer.remove(),
  }
}
