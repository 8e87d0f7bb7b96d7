import { ConfigError, type Properties } from '@samsa/connect/api'
import {
  assumeRole,
  AWS_PROVIDER_CLASSES,
  awsProviders,
  type CredentialsSource,
  type Environment,
} from '@samsa/object-store'
import { type S3Config, s3Keys } from './keys.table.ts'

const PREFIX = 's3.credentials.provider.'
const CLASS_KEY = 's3.credentials.provider.class'
const ROLE_KEY = 's3.credentials.provider.sts.role.arn'
const ASSUME_ROLE = 'io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider'
/** These providers take only the keys in the config. */
const STATIC_CLASSES = new Set([
  'com.amazonaws.auth.AWSStaticCredentialsProvider',
  'software.amazon.awssdk.auth.credentials.StaticCredentialsProvider',
])

/** Why the SDK's other providers are rejected. Falling back to the worker's keys would write under another identity. */
const reasons: readonly (readonly [RegExp, string])[] = [
  [/SystemPropert|Classpath|PropertiesFile/, 'it has no Java properties'],
  [/Anonymous/, 'it signs every request'],
]

/** Chooses the S3 sink's credentials without contacting anything. Throws `ConfigError` or `ObjectStoreError`. */
export function readCredentials(
  config: S3Config,
  properties: Properties,
  env: Environment,
): CredentialsSource {
  const name = config[CLASS_KEY] || s3Keys[CLASS_KEY].default
  const kind = name === ASSUME_ROLE ? 'default' : AWS_PROVIDER_CLASSES.get(name)
  if (kind === undefined && !STATIC_CLASSES.has(name)) {
    const reason =
      reasons.find(([pattern]) => pattern.test(name))?.[1] ?? 'it loads no Java classes'
    throw new ConfigError(
      CLASS_KEY,
      `Samsa does not support ${name}, because ${reason}. Remove ${CLASS_KEY}, and use aws.access.key.id or the worker's AWS_* variables.`,
    )
  }
  for (const [key, value] of Object.entries(properties)) {
    if (!key.startsWith(PREFIX) || key === CLASS_KEY || value.trim() === '') continue
    if (!Object.hasOwn(s3Keys, key)) throw new ConfigError(key, `Samsa does not support ${key}.`)
    if (name !== ASSUME_ROLE)
      throw new ConfigError(key, `${key} needs ${CLASS_KEY}=${ASSUME_ROLE}.`)
  }
  const own = findOwnCredentials(config, kind && awsProviders[kind], env)
  if (name !== ASSUME_ROLE) return own
  const arn = config[ROLE_KEY]
  if (!arn) throw new ConfigError(ROLE_KEY, `AwsAssumeRoleCredentialsProvider needs ${ROLE_KEY}.`)
  const role = {
    arn,
    sessionName: config['s3.credentials.provider.sts.role.session.name'],
    externalId: config['s3.credentials.provider.sts.role.external.id'],
  }
  return assumeRole(own, role, env, config['s3.region'])
}

function findOwnCredentials(
  config: S3Config,
  provider: typeof awsProviders.default | undefined,
  env: Environment,
): CredentialsSource {
  const { 'aws.access.key.id': accessKeyId, 'aws.secret.access.key': secretAccessKey } = config
  if (accessKeyId && secretAccessKey) {
    const keys = { accessKeyId, secretAccessKey }
    return () => Promise.resolve(keys)
  }
  const found =
    accessKeyId || secretAccessKey ? undefined : provider?.find(env, config['s3.region'])
  if (found !== undefined) return found
  const other = provider === undefined ? '' : `, or give the worker ${provider.needs}`
  throw new ConfigError(
    'aws.access.key.id',
    `No credentials for S3. Set both aws.access.key.id and aws.secret.access.key${other}.`,
  )
}
