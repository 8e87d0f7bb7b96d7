import { ConfigError, type Properties } from '@samsa/connect/api'
import {
  assumeRole,
  type CredentialsSource,
  type Environment,
  findAccessKeys,
  findCredentials,
  findWebIdentity,
} from '@samsa/object-store'
import { type S3Config, s3Keys } from './keys.table.ts'

const PREFIX = 's3.credentials.provider.'
const CLASS_KEY = 's3.credentials.provider.class'
const ROLE_KEY = 's3.credentials.provider.sts.role.arn'
const ASSUME_ROLE = 'io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider'
const V1 = 'com.amazonaws.auth'
const V2 = 'software.amazon.awssdk.auth.credentials'
const ACCESS_KEYS = 'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY'
const WEB_IDENTITY = 'AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN'

interface Provider {
  /** The classes of the AWS SDK for Java, in its versions 1 and 2. */
  readonly classes: readonly string[]
  readonly find: (env: Environment, region: string) => CredentialsSource | undefined
  /** The worker's variables that `find` reads. */
  readonly variables?: string
}

const providers: readonly Provider[] = [
  {
    classes: [
      `${V1}.DefaultAWSCredentialsProviderChain`,
      `${V2}.DefaultCredentialsProvider`,
      ASSUME_ROLE,
    ],
    find: findCredentials,
    variables: `${ACCESS_KEYS}, or ${WEB_IDENTITY}`,
  },
  {
    classes: [V1, V2].map((sdk) => `${sdk}.EnvironmentVariableCredentialsProvider`),
    find: findAccessKeys,
    variables: ACCESS_KEYS,
  },
  {
    classes: [
      `${V1}.WebIdentityTokenCredentialsProvider`,
      `${V2}.WebIdentityTokenFileCredentialsProvider`,
    ],
    find: findWebIdentity,
    variables: WEB_IDENTITY,
  },
  {
    classes: [`${V1}.AWSStaticCredentialsProvider`, `${V2}.StaticCredentialsProvider`],
    find: () => undefined,
  },
]

/** Why the SDK's other providers are rejected. Falling back to the worker's keys would write under another identity. */
const reasons: readonly (readonly [RegExp, string])[] = [
  [/InstanceProfile|Container/, 'it never contacts a metadata service'],
  [/Profile/, 'it does not read ~/.aws'],
  [/SystemPropert|Classpath|PropertiesFile/, 'it has no Java properties'],
  [/Anonymous/, 'it signs every request'],
]

/** Chooses the S3 sink's credentials without contacting anything. Throws `ConfigError`. */
export function readCredentials(
  config: S3Config,
  properties: Properties,
  env: Environment,
): CredentialsSource {
  const name = config[CLASS_KEY] || s3Keys[CLASS_KEY].default
  const provider = providers.find(({ classes }) => classes.includes(name))
  if (provider === undefined) {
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
  const own = findOwnCredentials(config, provider, env)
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
  { find, variables }: Provider,
  env: Environment,
): CredentialsSource {
  const { 'aws.access.key.id': accessKeyId, 'aws.secret.access.key': secretAccessKey } = config
  if (accessKeyId && secretAccessKey) {
    const keys = { accessKeyId, secretAccessKey }
    return () => Promise.resolve(keys)
  }
  const found = accessKeyId || secretAccessKey ? undefined : find(env, config['s3.region'])
  if (found !== undefined) return found
  const other = variables === undefined ? '' : `, or give the worker ${variables}`
  throw new ConfigError(
    'aws.access.key.id',
    `No credentials for S3. Set both aws.access.key.id and aws.secret.access.key${other}. Instance profiles are not supported.`,
  )
}
