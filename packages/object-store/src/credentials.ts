import { readFile } from 'node:fs/promises'
import { sendAwsRequest } from './aws-request.ts'
import { ObjectStoreError } from './object-store.ts'
import { type AccessKeys, signPost } from './signature.ts'
import { readXmlElement } from './xml.ts'

/** Supplies AWS access keys. It returns the same object until they are renewed, so callers can cache by identity. */
export type CredentialsSource = () => Promise<AccessKeys>

export interface Role {
  readonly arn: string
  readonly sessionName: string
  readonly externalId: string | undefined
}

interface Session {
  readonly keys: AccessKeys
  readonly expiresAtMs: number
}

export type Environment = Readonly<Record<string, string | undefined>>

const STS_MS_MAX = 30_000
const RENEWAL_MARGIN_MS = 5 * 60_000

export function hostOfService(service: 's3' | 'sts', region: string): string {
  return `${service}.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`
}

/** Finds access keys or a web identity in the `AWS_*` variables. Never contacts an instance metadata service. */
export function findCredentials(env: Environment, region: string): CredentialsSource | undefined {
  return findAccessKeys(env) ?? findWebIdentity(env, region)
}

export function findAccessKeys(env: Environment): CredentialsSource | undefined {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = env
  if (!accessKeyId || !secretAccessKey) return undefined
  const keys = { accessKeyId, secretAccessKey, sessionToken: env['AWS_SESSION_TOKEN'] }
  return () => Promise.resolve(keys)
}

export function findWebIdentity(env: Environment, region: string): CredentialsSource | undefined {
  const { AWS_WEB_IDENTITY_TOKEN_FILE: path, AWS_ROLE_ARN: arn } = env
  if (!path || !arn) return undefined
  return cacheSession(async () => {
    // Kubernetes rotates the web identity token before it expires, so its file is read for each STS request.
    const token = await readFile(path, 'utf8').catch((error: Error) => {
      throw new ObjectStoreError(
        'STORE_REFUSED',
        `Cannot read AWS_WEB_IDENTITY_TOKEN_FILE: ${error.message}`,
      )
    })
    return requestSession(env, region, undefined, {
      Action: 'AssumeRoleWithWebIdentity',
      RoleArn: arn,
      RoleSessionName: env['AWS_ROLE_SESSION_NAME'] || 'samsa',
      WebIdentityToken: token.trim(),
    })
  })
}

/** Returns the temporary keys of an IAM role, which are requested from STS with the credentials of `caller`. */
export function assumeRole(
  caller: CredentialsSource,
  { arn, sessionName, externalId }: Role,
  env: Environment,
  region: string,
): CredentialsSource {
  return cacheSession(async () =>
    requestSession(env, region, await caller(), {
      Action: 'AssumeRole',
      RoleArn: arn,
      RoleSessionName: sessionName,
      ...(externalId ? { ExternalId: externalId } : {}),
    }),
  )
}

function cacheSession(request: () => Promise<Session>): CredentialsSource {
  let current: Promise<AccessKeys> | undefined
  let renewAtMs = 0
  const renew = async (): Promise<AccessKeys> => {
    // While the credentials are being renewed, concurrent callers share the pending STS request.
    renewAtMs = Infinity
    try {
      const { keys, expiresAtMs } = await request()
      renewAtMs = expiresAtMs - RENEWAL_MARGIN_MS
      return keys
    } catch (error) {
      renewAtMs = 0
      throw error
    }
  }
  return () => (current !== undefined && Date.now() < renewAtMs ? current : (current = renew()))
}

/** Calls an action of STS. The request is signed if there is a `caller`. */
async function requestSession(
  env: Environment,
  bucketRegion: string,
  caller: AccessKeys | undefined,
  parameters: Readonly<Record<string, string>>,
): Promise<Session> {
  const region = env['AWS_REGION'] || bucketRegion
  const request = {
    url: env['AWS_ENDPOINT_URL_STS'] || `https://${hostOfService('sts', region)}`,
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
    body: new URLSearchParams({ Version: '2011-06-15', ...parameters }).toString(),
  }
  const scope = { region, service: 'sts', timeMs: Date.now() }
  const { text } = await sendAwsRequest({
    ...request,
    method: 'POST',
    headers: caller === undefined ? request.headers : signPost(request, caller, scope),
    timeMsMax: STS_MS_MAX,
  })
  const read = (name: string): string => {
    const value = readXmlElement(text, name)
    if (value) return value
    throw new ObjectStoreError(
      'STORE_REFUSED',
      `The response of STS has no ${name}. Check its endpoint.`,
    )
  }
  const keys = {
    accessKeyId: read('AccessKeyId'),
    secretAccessKey: read('SecretAccessKey'),
    sessionToken: read('SessionToken'),
  }
  return { keys, expiresAtMs: Date.parse(read('Expiration')) }
}
