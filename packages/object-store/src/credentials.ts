import { readFile } from 'node:fs/promises'
import { readXmlElement, sendAwsRequest } from './aws-request.ts'
import { ObjectStoreError } from './object-store.ts'

export interface AccessKeys {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  readonly sessionToken?: string | undefined
}

/** Supplies AWS access keys. It returns the same object until they are renewed, so callers can cache by identity. */
export type CredentialsSource = () => Promise<AccessKeys>

type Environment = Readonly<Record<string, string | undefined>>

const STS_MS_MAX = 30_000
const RENEWAL_MARGIN_MS = 5 * 60_000

export function hostOfService(service: 's3' | 'sts', region: string): string {
  return `${service}.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`
}

/** Finds access keys or a web identity in the `AWS_*` variables. Never contacts an instance metadata service. */
export function findCredentials(env: Environment, region: string): CredentialsSource | undefined {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = env
  if (accessKeyId && secretAccessKey) {
    const keys = { accessKeyId, secretAccessKey, sessionToken: env['AWS_SESSION_TOKEN'] }
    return () => Promise.resolve(keys)
  }
  if (!env['AWS_WEB_IDENTITY_TOKEN_FILE'] || !env['AWS_ROLE_ARN']) return undefined
  let current: Promise<AccessKeys> | undefined
  let renewAtMs = 0
  const renew = async (): Promise<AccessKeys> => {
    // While the credentials are being renewed, concurrent callers share the pending STS request.
    renewAtMs = Infinity
    try {
      const { keys, expiresAtMs } = await assumeRole(env, env['AWS_REGION'] || region)
      renewAtMs = expiresAtMs - RENEWAL_MARGIN_MS
      return keys
    } catch (error) {
      renewAtMs = 0
      throw error
    }
  }
  return () => (current !== undefined && Date.now() < renewAtMs ? current : (current = renew()))
}

async function assumeRole(
  env: Environment,
  region: string,
): Promise<{ keys: AccessKeys; expiresAtMs: number }> {
  // Kubernetes rotates the web identity token before it expires, so its file is read for each STS request.
  const token = await readFile(env['AWS_WEB_IDENTITY_TOKEN_FILE']!, 'utf8').catch(
    (error: Error) => {
      throw new ObjectStoreError(`Cannot read AWS_WEB_IDENTITY_TOKEN_FILE: ${error.message}`, false)
    },
  )
  const { text } = await sendAwsRequest({
    method: 'POST',
    url: env['AWS_ENDPOINT_URL_STS'] || `https://${hostOfService('sts', region)}`,
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
    body: new URLSearchParams({
      Action: 'AssumeRoleWithWebIdentity',
      Version: '2011-06-15',
      RoleArn: env['AWS_ROLE_ARN']!,
      RoleSessionName: env['AWS_ROLE_SESSION_NAME'] || 'samsa',
      WebIdentityToken: token.trim(),
    }).toString(),
    timeMsMax: STS_MS_MAX,
  })
  const read = (name: string): string => {
    const value = readXmlElement(text, name)
    if (value) return value
    throw new ObjectStoreError(`The response of STS has no ${name}. Check its endpoint.`, false)
  }
  const keys = {
    accessKeyId: read('AccessKeyId'),
    secretAccessKey: read('SecretAccessKey'),
    sessionToken: read('SessionToken'),
  }
  return { keys, expiresAtMs: Date.parse(read('Expiration')) }
}
