/**
 * Chooses among the credential providers of AWS's SDK, in the order of the SDK for Java. The default chain of the SDK
 * for JavaScript has another order, and moves on to another identity after a failure. Choosing contacts nothing.
 */
import type { Environment } from '@samsa/base/node'
import type { AwsProvider } from '../config/aws-providers.ts'
import {
  cacheSession,
  chooseMetadataUrl,
  readSecretFile,
  rejectCredentials,
  requireUrl,
} from '../http/credentials.ts'
import { type Profile, profileNameOf, readProfile } from './shared-config.ts'
import type { AccessKeys } from './signature.ts'
import { type CredentialsSource, stsRegionOf, useAwsSdk } from './sts.ts'

interface Provider {
  /** Throws `ObjectStoreError` if the provider is set up wrongly, since the next one would be another identity. */
  readonly find: (env: Environment, region: string) => CredentialsSource | undefined
  /** What a user must supply for `find` to succeed. */
  readonly needs: string
}

const ACCESS_KEYS = 'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY'
/** A profile with one of these settings has credentials that the SDK can obtain. */
const PROVIDER_SETTINGS = [
  'role_arn',
  'credential_process',
  'sso_session',
  'sso_start_url',
  'login_session',
]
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

/** The default chain. */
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
  const role = { arn, sessionName: env['AWS_ROLE_SESSION_NAME'] }
  return cacheSession(async () => {
    // Kubernetes rotates the web identity token before it expires, so its file is read for each STS request.
    const token = await readSecretFile(path, 'AWS_WEB_IDENTITY_TOKEN_FILE')
    return useAwsSdk(env)({ kind: 'webIdentity', role, token, region: stsRegionOf(env, region) })
  })
}

export function findProfile(env: Environment, region: string): CredentialsSource | undefined {
  const name = profileNameOf(env)
  const profile = readProfile(env, name)
  if (keysOf(profile) !== undefined && !profile.has('role_arn'))
    return cacheSession(async () => ({
      value: keysOf(readProfile(env, name)) ?? rejectProfile(name, 'no longer has access keys'),
    }))
  checkProfile(env, name, [])
  if (!PROVIDER_SETTINGS.some((key) => profile.has(key))) return undefined
  // The SDK knows only the longer names of the variables, which `credential_source = Environment` reads.
  const request = useAwsSdk({
    ...env,
    AWS_ACCESS_KEY_ID: env['AWS_ACCESS_KEY_ID'] || env['AWS_ACCESS_KEY'],
    AWS_SECRET_ACCESS_KEY: env['AWS_SECRET_ACCESS_KEY'] || env['AWS_SECRET_KEY'],
  })
  return cacheSession(() => request({ kind: 'profile', name, region: stsRegionOf(env, region) }))
}

/**
 * Follows `source_profile`, so that a mistake shows when a store is opened, and because the SDK would contact the
 * metadata service for a `credential_source` even if that is disabled. `referrers` have led to this profile.
 */
function checkProfile(env: Environment, name: string, referrers: readonly string[]): void {
  const profile = readProfile(env, name)
  if (profile.size === 0 && name !== 'default')
    rejectProfile(name, 'is in no readable file. Check AWS_PROFILE and ~/.aws')
  if (referrers.length > 0 && keysOf(profile) !== undefined) return
  if (referrers.includes(name)) rejectProfile(name, 'is its own source_profile')
  if (profile.has('role_arn') && profile.has('mfa_serial'))
    rejectProfile(
      name,
      `needs an MFA code, which Samsa cannot ask for. Use another profile with credential_process = aws configure export-credentials --profile ${name}`,
    )
  const [source, kind] = [profile.get('source_profile'), profile.get('credential_source')]
  const needsCaller = profile.has('role_arn') && !profile.has('web_identity_token_file')
  if (needsCaller && source !== undefined) return checkProfile(env, source, [...referrers, name])
  if ((needsCaller || kind) && CREDENTIAL_SOURCES.get(kind ?? '')?.(env) === undefined)
    rejectProfile(name, 'needs a source_profile or credential_source that has credentials')
}

function rejectProfile(name: string, problem: string): never {
  return rejectCredentials(`The AWS profile ${name} ${problem}.`)
}

function keysOf(profile: Profile): AccessKeys | undefined {
  const accessKeyId = profile.get('aws_access_key_id')
  const secretAccessKey = profile.get('aws_secret_access_key')
  if (!accessKeyId || !secretAccessKey) return undefined
  return { accessKeyId, secretAccessKey, sessionToken: profile.get('aws_session_token') }
}

/** ECS task roles and EKS Pod Identity. */
function findContainerRole(env: Environment): CredentialsSource | undefined {
  if (!env['AWS_CONTAINER_CREDENTIALS_RELATIVE_URI'] && !env['AWS_CONTAINER_CREDENTIALS_FULL_URI'])
    return undefined
  const name = 'AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE'
  const path = env[name]
  return cacheSession(async () =>
    useAwsSdk(env)({ kind: 'container', token: path && (await readSecretFile(path, name)) }),
  )
}

/** The role of an EC2 instance. */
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
  const advice = `No AWS credentials. Set ${ACCESS_KEYS}, or attach a role. In a container, an instance role needs a hop limit of 2.`
  const request = useAwsSdk({ ...env, [name]: requireUrl(endpoint, name) }, advice)
  return cacheSession(() => request({ kind: 'instance' }))
}
