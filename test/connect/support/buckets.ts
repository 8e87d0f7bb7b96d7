/** Starts each packaged store, and creates the bucket `tier` in it without Samsa's code. */
import { execFile } from 'node:child_process'
import { createHmac, hash } from 'node:crypto'
import { promisify } from 'node:util'
import { S3mini } from 's3mini'
import { expect, vi } from 'vitest'
import type { S3Info } from '../../peers/services.ts'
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

export async function startS3Bucket(
  name: 's3' | 'minio',
  { hasObjectLock = false }: { readonly hasObjectLock?: boolean } = {},
): Promise<Bucket> {
  const peer = await startPeer(name)
  const { accessKey: accessKeyId, secretKey: secretAccessKey, region, url } = peer
  const client = new S3mini({ accessKeyId, secretAccessKey, region, endpoint: `${url}/tier` })
  await (hasObjectLock ? createLockedBucket(peer) : client.createBucket())
  // SeaweedFS can fail the first write to a bucket, while it creates volumes.
  if (name === 's3') await vi.waitFor(() => client.putObject('ready', 'x'), 120_000)
  return {
    location: `s3://tier/cluster?endpoint=${url}`,
    env: { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey },
    keys: { 'aws.access.key.id': accessKeyId, 'aws.secret.access.key': secretAccessKey },
    download: async (key) => (await client.getObjectArrayBuffer(key))!,
    remove: () => peer.remove(),
  }
}

/** Every object in the bucket is retained for a day. S3mini cannot set that, so this uses curl. */
async function createLockedBucket({ accessKey, secretKey, region, url }: S3Info): Promise<void> {
  const put = (query: string, header: string, body = '') =>
    promisify(execFile)('curl', [
      ...['--silent', '--fail', '--noproxy', '*', '--aws-sigv4', `aws:amz:${region}:s3`],
      ...['--user', `${accessKey}:${secretKey}`, '--request', 'PUT', '--data', body],
      ...['--header', `x-amz-content-sha256:${hash('sha256', body)}`, '--header', header],
      ...['--header', 'content-type:application/xml', `${url}/tier${query}`],
    ])
  const lock =
    '<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>' +
    '<Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>'
  await put('', 'x-amz-bucket-object-lock-enabled:true')
  await put('?object-lock=', `content-md5:${hash('md5', lock, 'base64')}`, lock)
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
