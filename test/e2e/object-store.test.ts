/** Covers what the real S3 of test/connect cannot do: temporary credentials, and errors on demand. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { type CredentialsSource, findCredentials, S3Store } from '@samsa/object-store'
import { startHttpServer } from '@samsa/connectors/sink-testing'

const STARTED =
  '<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>'
const keys = findCredentials({ AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' }, 'r')!
const open = (endpoint: string, credentials: CredentialsSource = keys) =>
  new S3Store({
    endpoint,
    credentials,
    bucket: 'b',
    region: 'r',
    isPathStyle: true,
    requestMsMax: 10_000,
  })

test("a web identity's session token is signed in every request of an upload", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'samsa-identity-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  await writeFile(join(folder, 'token'), 'jwt\n')
  const sts = await startHttpServer(() => ({
    body: '<AccessKeyId>id</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>session</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>',
  }))
  const s3 = await startHttpServer(() => ({ body: STARTED }))
  const env = {
    AWS_WEB_IDENTITY_TOKEN_FILE: join(folder, 'token'),
    AWS_ROLE_ARN: 'role',
    AWS_ENDPOINT_URL_STS: sts.url,
  }
  const upload = await open(s3.url, findCredentials(env, 'r')).startUpload('k')
  await upload.addPart(Uint8Array.of(1))
  await upload.complete()
  expect(sts.requests).toMatchObject([
    { body: expect.stringMatching(/RoleArn=role.*WebIdentityToken=jwt$/) },
  ])
  const headers = {
    'x-amz-security-token': 'session',
    authorization: expect.stringMatching(/Credential=id\/.*SignedHeaders=\S*x-amz-security-token/),
  }
  expect(s3.requests).toMatchObject([{ headers }, { headers }, { headers }])
})

test.for([
  [200, 'InternalError', true],
  [503, 'SlowDown', true],
  [400, 'RequestTimeout', true],
  [403, 'AccessDenied', false],
  [301, 'PermanentRedirect', false],
] as const)(
  'HTTP %i with %s is an error whose isRetriable is %s',
  async ([status, code, isRetriable]) => {
    const { url } = await startHttpServer((_, index) =>
      index === 0 ? { body: STARTED } : { status, body: `<Error><Code>${code}</Code></Error>` },
    )
    const upload = await open(url).startUpload('k')
    await expect(upload.complete()).rejects.toMatchObject({
      isRetriable,
      message: expect.stringContaining(code),
    })
  },
)

test('a key cannot leave its bucket', async () => {
  const { url, requests } = await startHttpServer()
  await expect(open(url).put('../other/k', Uint8Array.of(1))).rejects.toThrow('has . or ..')
  expect(requests).toEqual([])
})
