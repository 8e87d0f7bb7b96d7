/** Opens the store of a tiering config, and fills what the config leaves open from the vendor's variables. */
import { parseProperties } from '@samsa/base'
import type { Environment } from '@samsa/base/node'
import { type AzureAccess, AzureStore } from './azure/azure-store.ts'
import { findAzureTokens } from './azure/credentials.ts'
import {
  type AzureAccount,
  endpointOfAccount,
  parseConnectionString,
} from './config/azure-account.ts'
import type { AzureBackend, GcsBackend, S3Backend, ServiceBackend } from './config/backends.ts'
import { isName, StoreConfigError } from './config/key-reader.ts'
import { findGoogleTokens } from './gcs/credentials.ts'
import { GcsStore } from './gcs/gcs-store.ts'
import { cacheSession, readSecretFile, rejectCredentials, requireUrl } from './http/credentials.ts'
import { isStoreError, type ObjectStore } from './object-store.ts'
import { awsProviders } from './s3/credentials.ts'
import { type S3Options, S3Store } from './s3/s3-store.ts'
import { findEndpoint, findRegion } from './s3/shared-config.ts'
import type { AccessKeys } from './s3/signature.ts'
import type { CredentialsSource } from './s3/sts.ts'

type Settings<Backend extends ServiceBackend> = Omit<Backend, 'readCredentials'> & {
  readonly credentials: ReturnType<Backend['readCredentials']>
  readonly env: Environment
}

/** What opens a store, as plain data that can be sent to a thread. It holds secrets. */
export type ServiceSettings = Settings<S3Backend> | Settings<GcsBackend> | Settings<AzureBackend>

export function settingsOfService(
  { readCredentials, ...plain }: ServiceBackend,
  env: Environment,
): ServiceSettings {
  // A value from a Kubernetes Secret or an env file often ends in a line break.
  const trimmed = Object.entries(env).map(([name, value]) => [name, value?.trim()] as const)
  return {
    ...plain,
    credentials: readCredentials(),
    env: Object.fromEntries(trimmed),
  } as ServiceSettings
}

/** Contacts nothing. Throws REMOTE_STORE_CONFIG if a setting or the credentials are missing. */
export function openService(
  settings: ServiceSettings,
  onFallback?: S3Options['onFallback'],
): ObjectStore {
  try {
    if (settings.kind === 's3') return openS3(settings, onFallback)
    return settings.kind === 'gcs' ? openGcs(settings) : openAzure(settings)
  } catch (error) {
    throw isStoreError(error) ? new StoreConfigError(error.message) : error
  }
}

function openS3(settings: Settings<S3Backend>, onFallback: S3Options['onFallback']): S3Store {
  const { bucket, env, storageClass } = settings
  const endpoint = settings.endpoint ?? findEndpoint(env)
  // Services other than AWS usually accept this region.
  const region = settings.region ?? findRegion(env) ?? (endpoint && 'us-east-1')
  if (region === undefined || !isName(region))
    throw new StoreConfigError(
      "The bucket's region is unknown. Set rsm.config.storage.s3.region or AWS_REGION.",
    )
  return new S3Store({
    ...settings,
    endpoint,
    region,
    // A bucket name with a dot does not match the wildcard in AWS's certificate.
    isPathStyle: settings.isPathStyle ?? (endpoint !== undefined || /[^a-z\d-]/.test(bucket)),
    credentials: findAwsKeys(settings, region),
    objectHeaders: storageClass === undefined ? {} : { 'x-amz-storage-class': storageClass },
    onFallback,
  })
}

function findAwsKeys({ credentials, env }: Settings<S3Backend>, region: string): CredentialsSource {
  if (credentials.kind === 'keys') return () => Promise.resolve(credentials.keys)
  if (credentials.kind === 'file')
    return cacheSession(async () => ({ value: await readKeysFile(credentials.path) }))
  const { find, needs } = awsProviders[credentials.kind]
  return (
    find(env, region) ??
    rejectCredentials(
      `No credentials for S3. Provide ${needs}, or set rsm.config.storage.aws.access.key.id and rsm.config.storage.aws.secret.access.key.`,
    )
  )
}

async function readKeysFile(path: string): Promise<AccessKeys> {
  const parsed = parseProperties(
    await readSecretFile(path, 'rsm.config.storage.aws.credentials.file'),
  )
  const read = (key: string): string | undefined =>
    parsed.ok
      ? (parsed.value.get(`rsm.config.storage.${key}`) ?? parsed.value.get(key))?.trim()
      : undefined
  const accessKeyId = read('aws.access.key.id')
  const secretAccessKey = read('aws.secret.access.key')
  if (!accessKeyId || !secretAccessKey)
    rejectCredentials(`${path} must have aws.access.key.id and aws.secret.access.key.`)
  return { accessKeyId, secretAccessKey, sessionToken: read('aws.session.token') }
}

function openGcs({ bucket, endpoint, credentials, env }: Settings<GcsBackend>): GcsStore {
  const emulator = endpoint === undefined && env['STORAGE_EMULATOR_HOST']
  const url = emulator
    ? emulator.replace(/^(?!\w+:\/\/)/, 'http://')
    : (endpoint ?? 'https://storage.googleapis.com')
  const tokens = findGoogleTokens(emulator ? { kind: 'anonymous' } : credentials, env)
  return new GcsStore({ bucket, endpoint: requireUrl(url, 'STORAGE_EMULATOR_HOST'), tokens, env })
}

function openAzure({ container, credentials, env }: Settings<AzureBackend>): AzureStore {
  const { name, endpoint, key, sasToken } = completeAccount(credentials, env)
  const requireName = (): string =>
    name !== undefined && isName(name)
      ? name
      : rejectCredentials(
          'The storage account is unknown. Set rsm.config.storage.azure.account.name or AZURE_STORAGE_ACCOUNT.',
        )
  const url = endpoint?.replace(/\/+$/, '') ?? endpointOfAccount(requireName())
  const open = (access: AzureAccess) => new AzureStore({ container, endpoint: url, access, env })
  if (key) return open({ kind: 'key', account: requireName(), key })
  if (sasToken) return open({ kind: 'sas', token: sasToken.replace(/^\?/, '') })
  return open({ kind: 'identity', tokens: findAzureTokens(env) })
}

/** Adds the variables of Azure's CLI, unless the config has a secret or they describe another account. */
function completeAccount(own: AzureAccount, env: Environment): AzureAccount {
  const name = env['AZURE_STORAGE_ACCOUNT'] || undefined
  if (own.key || own.sasToken) return { ...own, name: own.name ?? name }
  const variable = 'AZURE_STORAGE_CONNECTION_STRING'
  const found = env[variable]
    ? parseConnectionString(env[variable], variable)
    : {
        name,
        endpoint: undefined,
        key: env['AZURE_STORAGE_KEY'],
        sasToken: env['AZURE_STORAGE_SAS_TOKEN'],
      }
  // A connection string with a SAS names its account only in the endpoint.
  const names = found.name === undefined ? found.endpoint?.split(/[/.]/) : [found.name]
  if (own.name !== undefined && names?.includes(own.name) === false) return own
  return { ...found, name: own.name ?? found.name, endpoint: own.endpoint ?? found.endpoint }
}
