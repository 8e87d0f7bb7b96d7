/** The credential providers of AWS's SDKs. Finding one contacts nothing; its first use does. */
import { exec } from 'node:child_process'
import { promisify } from 'node:util'
import { tryParseObject } from '@samsa/base'
import type { AwsProvider } from '../config/aws-providers.ts'
import { serverTimeOf } from '../http/client.ts'
import {
  cacheSession,
  callMetadataService,
  chooseMetadataUrl,
  createLastResort,
  readSecretFile,
  rejectCredentials,
  requireSuccess,
  requireUrl,
  type Session,
} from '../http/credentials.ts'
import type { Environment } from '../http/proxy.ts'
import { type Profile, profileNameOf, readProfile } from './shared-config.ts'
import type { AccessKeys } from './signature.ts'
import { assumeRole, assumeRoleWithToken, type CredentialsSource } from './sts.ts'

interface Provider {
  /** Throws `ObjectStoreError` if the provider is set up wrongly, since the next one would be another identity. */
  readonly find: (env: Environment, region: string) => CredentialsSource | undefined
  /** What a user must supply for `find` to succeed. */
  readonly needs: string
}

const ACCESS_KEYS = 'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY'
const PROCESS_MS_MAX = 60_000
/** Loopback, and the agents of ECS and EKS. The SDKs send the container's token to no other host without TLS. */
const CONTAINER_HOSTS = /^(localhost|127(\.\d+){3}|\[::1\]|169\.254\.170\.23?|\[fd00:ec2::23\])$/
const CREDENTIAL_SOURCES = new Map([
  ['Environment', findAccessKeys],
  ['EcsContainer', findContainerRole],
  ['Ec2InstanceMetadata', findInstanceRole],
])

export const awsProviders: Readonly<Record<AwsProvider, Provider>> = {
  default: { find: findCredentials, needs: `${ACCESS_KEYS}, a profile or a role` },
  environment: { find: findAccessKeys, needs: ACCESS_KEYS },
  webIdentity: { find: findWebIdentity, needs: 'AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN' },
  profile: { find: findProfile, needs: 'a profile in ~/.aws' },
  container: { find: findContainerRole, needs: 'an ECS task role or an EKS Pod Identity' },
  instance: {
    find: findInstanceRole,
    needs: 'an instance role, without AWS_EC2_METADATA_DISABLED',
  },
  containerOrInstance: {
    find: (env) => findContainerRole(env) ?? findInstanceRole(env),
    needs: 'the role of a container or an instance',
  },
}

/** The default chain, in the order of the SDK for Java. */
export function findCredentials(env: Environment, region: string): CredentialsSource | undefined {
  return (
    findAccessKeys(env) ??
    findWebIdentity(env, region) ??
    findProfile(env, region) ??
    findContainerRole(env) ??
    findInstanceRole(env)
  )
}

/** The SDK for Java trims these values, and its version 1 also takes the shorter names. */
function findAccessKeys(env: Environment): CredentialsSource | undefined {
  const accessKeyId = (env['AWS_ACCESS_KEY_ID'] || env['AWS_ACCESS_KEY'])?.trim()
  const secretAccessKey = (env['AWS_SECRET_ACCESS_KEY'] || env['AWS_SECRET_KEY'])?.trim()
  if (!accessKeyId || !secretAccessKey) return undefined
  const keys = { accessKeyId, secretAccessKey, sessionToken: env['AWS_SESSION_TOKEN']?.trim() }
  return () => Promise.resolve(keys)
}

function findWebIdentity(env: Environment, region: string): CredentialsSource | undefined {
  const { AWS_WEB_IDENTITY_TOKEN_FILE: path, AWS_ROLE_ARN: arn } = env
  if (!path || !arn) return undefined
  return assumeRoleWithToken(path, { arn, sessionName: env['AWS_ROLE_SESSION_NAME'] }, env, region)
}

/** `referrers` are the profiles whose `source_profile` has led to this one. */
function findProfile(
  env: Environment,
  region: string,
  name = profileNameOf(env),
  referrers: readonly string[] = [],
): CredentialsSource | undefined {
  const profile = readProfile(env, name)
  const reject = (problem: string): never =>
    rejectCredentials(`The AWS profile ${name} ${problem}.`)
  if (profile.size === 0 && name !== 'default')
    reject('is in no readable file. Check AWS_PROFILE and ~/.aws')
  const arn = profile.get('role_arn')
  if (keysOf(profile) !== undefined && (arn === undefined || referrers.length > 0))
    return cacheSession(async () => ({
      value: keysOf(readProfile(env, name)) ?? reject('no longer has access keys'),
    }))
  if (referrers.includes(name)) reject('is its own source_profile')
  const command = profile.get('credential_process')
  if (arn === undefined && command !== undefined)
    return cacheSession(() => runProcess(command, env))
  if (
    ['sso_session', 'sso_start_url', 'login_session', 'mfa_serial'].some((key) => profile.has(key))
  )
    reject(
      `needs a login, which Samsa cannot do. Use another profile with credential_process = aws configure export-credentials --profile ${name}`,
    )
  if (arn === undefined) return undefined
  const role = {
    arn,
    sessionName: profile.get('role_session_name'),
    externalId: profile.get('external_id'),
  }
  const tokenPath = profile.get('web_identity_token_file')
  if (tokenPath !== undefined) return assumeRoleWithToken(tokenPath, role, env, region)
  const source = profile.get('source_profile')
  const caller =
    source === undefined
      ? CREDENTIAL_SOURCES.get(profile.get('credential_source') ?? '')?.(env)
      : findProfile(env, region, source, [...referrers, name])
  if (caller !== undefined) return assumeRole(caller, role, env, region)
  return reject('needs a source_profile or credential_source that has credentials')
}

function keysOf(profile: Profile): AccessKeys | undefined {
  const accessKeyId = profile.get('aws_access_key_id')
  const secretAccessKey = profile.get('aws_secret_access_key')
  if (!accessKeyId || !secretAccessKey) return undefined
  return { accessKeyId, secretAccessKey, sessionToken: profile.get('aws_session_token') }
}

async function runProcess(command: string, env: Environment): Promise<Session<AccessKeys>> {
  const source = "The AWS profile's credential_process"
  // The command and its output may be secret, so the error has neither.
  const { stdout } = await promisify(exec)(command, { env, timeout: PROCESS_MS_MAX }).catch(
    ({ code, signal }: { code?: number; signal?: string }) =>
      rejectCredentials(`${source} ended with ${code ?? signal}. Run it yourself to see why.`),
  )
  return parseSession(stdout, source, Date.now())
}

/** ECS task roles and EKS Pod Identity. */
function findContainerRole(env: Environment): CredentialsSource | undefined {
  const [uriName, fileName] = [
    'AWS_CONTAINER_CREDENTIALS_FULL_URI',
    'AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE',
  ]
  const path = env['AWS_CONTAINER_CREDENTIALS_RELATIVE_URI']
  const url = path ? `http://169.254.170.2${path}` : env[uriName]
  if (!url) return undefined
  const { protocol, hostname } = new URL(requireUrl(url, uriName))
  if (protocol !== 'https:' && !CONTAINER_HOSTS.test(hostname))
    rejectCredentials(
      `${uriName} must use https, loopback, or the address of the ECS or EKS agent.`,
    )
  return cacheSession(async () => {
    const file = env[fileName]
    const token = file
      ? await readSecretFile(file, fileName)
      : env['AWS_CONTAINER_AUTHORIZATION_TOKEN']
    const headers = token ? { authorization: token } : {}
    try {
      const response = await callMetadataService({ method: 'GET', url, headers, secrets: [token] })
      return parseSession(requireSuccess(response), response.subject, serverTimeOf(response))
    } catch (error) {
      // On ECS, the path is all that a process needs to get the keys.
      if (path && error instanceof Error) error.message = error.message.replace(path, '')
      throw error
    }
  })
}

/** The role of an EC2 instance, through IMDSv2. */
function findInstanceRole(env: Environment): CredentialsSource | undefined {
  const name = 'AWS_EC2_METADATA_SERVICE_ENDPOINT'
  const profile = readProfile(env)
  const mode = env[`${name}_MODE`] || profile.get('ec2_metadata_service_endpoint_mode')
  const endpoint = chooseMetadataUrl(
    env,
    (one) => one['AWS_EC2_METADATA_DISABLED']?.toLowerCase() === 'true',
    {
      configured: env[name] || profile.get('ec2_metadata_service_endpoint'),
      usual: mode?.toLowerCase() === 'ipv6' ? 'http://[fd00:ec2::254]' : 'http://169.254.169.254',
    },
  )
  if (endpoint === undefined) return undefined
  const base = `${requireUrl(endpoint, name)}/latest`
  const advice = `No credentials for S3. Set ${ACCESS_KEYS}, or attach a role. In a container, an instance role needs a hop limit of 2.`
  const call = createLastResort(advice)
  return cacheSession(async () => {
    const lifetime = { 'x-aws-ec2-metadata-token-ttl-seconds': '300' }
    const token = requireSuccess(
      await call({ method: 'PUT', url: `${base}/api/token`, headers: lifetime }),
      advice,
    )
    const get = (role: string) =>
      call({
        method: 'GET',
        url: `${base}/meta-data/iam/security-credentials/${role}`,
        headers: { 'x-aws-ec2-metadata-token': token },
        secrets: [token],
      })
    const response = await get(requireSuccess(await get(''), advice).trim())
    return parseSession(requireSuccess(response), response.subject, serverTimeOf(response))
  })
}

function parseSession(json: string, source: string, nowMs: number): Session<AccessKeys> {
  const fields = tryParseObject(json) ?? {}
  const { AccessKeyId: accessKeyId, SecretAccessKey: secretAccessKey, Expiration: end } = fields
  const token = fields['Token'] ?? fields['SessionToken']
  if (typeof accessKeyId !== 'string' || typeof secretAccessKey !== 'string')
    rejectCredentials(`${source} returned no AccessKeyId and SecretAccessKey.`)
  return {
    value: {
      accessKeyId,
      secretAccessKey,
      sessionToken: typeof token === 'string' ? token : undefined,
    },
    lifetimeMs: typeof end === 'string' ? Date.parse(end) - nowMs : Infinity,
  }
}
