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
import {
  assumeRole,
  assumeRoleWithToken,
  type CredentialsSource,
  stsRegionOf,
  useAwsSdk,
} from './sts.ts'

interface Provider {
  /** Throws `ObjectStoreError` if the provider is set up wrongly, since the next one would be another identity. */
  readonly find: (env: Environment, region: string) => CredentialsSource | undefined
  /** What a user must supply for `find` to succeed. */
  readonly needs: string
}

const ACCESS_KEYS = 'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY'
/** A profile with one of these settings has credentials that the SDK can obtain. */
const PROVIDER_SETTINGS = ['credential_process', 'sso_session', 'sso_start_url', 'login_session']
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
  return assumeRoleWithToken(path, { arn, sessionName: env['AWS_ROLE_SESSION_NAME'] }, env, region)
}

/**
 * The SDK could follow the source of a role too, but it would contact a metadata service that is disabled, and report a
 * busy one like a mistake in the profile. `referrers` are the profiles whose `source_profile` has led to this one.
 */
export function findProfile(
  env: Environment,
  region: string,
  name: string = profileNameOf(env),
  referrers: readonly string[] = [],
): CredentialsSource | undefined {
  const profile = readProfile(env, name)
  const arn = profile.get('role_arn')
  if (profile.size === 0 && name !== 'default')
    rejectProfile(name, 'is in no readable file. Check AWS_PROFILE and ~/.aws')
  if (keysOf(profile) !== undefined && (arn === undefined || referrers.length > 0))
    return cacheSession(async () => ({
      value: keysOf(readProfile(env, name)) ?? rejectProfile(name, 'no longer has access keys'),
    }))
  if (referrers.includes(name)) rejectProfile(name, 'is its own source_profile')
  const findSource = () => CREDENTIAL_SOURCES.get(profile.get('credential_source') ?? '')?.(env)
  if (arn === undefined) {
    if (!PROVIDER_SETTINGS.some((key) => profile.has(key)))
      return referrers.length > 0 ? findSource() : undefined
    const request = useAwsSdk(env)
    return cacheSession(() => request({ kind: 'profile', name, region: stsRegionOf(env, region) }))
  }
  if (profile.has('mfa_serial'))
    rejectProfile(
      name,
      `needs an MFA code, which Samsa cannot ask for. Use another profile with credential_process = aws configure export-credentials --profile ${name}`,
    )
  const role = {
    arn,
    sessionName: profile.get('role_session_name'),
    externalId: profile.get('external_id'),
    lifetimeSeconds: Number(profile.get('duration_seconds')) || undefined,
  }
  const [tokenPath, source] = [
    profile.get('web_identity_token_file'),
    profile.get('source_profile'),
  ]
  if (tokenPath !== undefined) return assumeRoleWithToken(tokenPath, role, env, region)
  const caller =
    source === undefined ? findSource() : findProfile(env, region, source, [...referrers, name])
  if (caller !== undefined) return assumeRole(caller, role, env, region)
  return rejectProfile(name, 'needs a source_profile or credential_source that has credentials')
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
