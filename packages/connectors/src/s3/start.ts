import { ConfigError, type SinkContext, type SinkTask } from '@samsa/connect/api'
import {
  type CredentialsSource,
  findCredentials,
  type S3Options,
  S3Store,
} from '@samsa/object-store'
import { parseHttpUrl } from '../sinks/records.ts'
import { extensionOf, loadFormat } from './formats.ts'
import type { S3Config } from './keys.table.ts'
import { compileLayout } from './layout.ts'
import { S3Task, translateStoreError } from './task.ts'

/** Validates the S3 sink's config without contacting S3, so that a connector can be created during an outage. */
export function checkS3Config(config: S3Config): void {
  compileLayout(config, extensionOf(config))
  readStoreOptions(config)
}

export async function startS3Task(context: SinkContext<S3Config>): Promise<SinkTask> {
  const { config, properties, signal } = context
  const store = new S3Store({ ...readStoreOptions(config), signal })
  try {
    await store.check()
    return new S3Task(context, store, await loadFormat(config, properties))
  } catch (error) {
    store.close()
    return translateStoreError(error)
  }
}

function readStoreOptions(config: S3Config): S3Options {
  for (const key of ['s3.bucket.name', 's3.region'] as const)
    if (!/^\w[\w.-]*$/.test(config[key]))
      throw new ConfigError(key, `${key} must consist of letters, digits, dots and hyphens.`)
  const headers = {
    'x-amz-acl': config['s3.acl.canned'],
    'x-amz-server-side-encryption': config['s3.ssea.name'],
    'x-amz-server-side-encryption-aws-kms-key-id': config['s3.sse.kms.key.id'],
  }
  return {
    bucket: config['s3.bucket.name'],
    region: config['s3.region'],
    endpoint: config['store.url'] ? parseHttpUrl('store.url', config['store.url']).href : undefined,
    isPathStyle: config['s3.path.style.access.enabled'],
    credentials: readCredentials(config),
    objectHeaders: Object.fromEntries(
      Object.entries(headers).flatMap(([name, value]) => (value ? [[name, value]] : [])),
    ),
    requestMsMax: config['samsa.s3.request.timeout.ms'],
  }
}

function readCredentials(config: S3Config): CredentialsSource {
  const { 'aws.access.key.id': accessKeyId, 'aws.secret.access.key': secretAccessKey } = config
  if (accessKeyId && secretAccessKey) {
    const keys = { accessKeyId, secretAccessKey }
    return () => Promise.resolve(keys)
  }
  const found =
    accessKeyId || secretAccessKey ? undefined : findCredentials(process.env, config['s3.region'])
  if (found !== undefined) return found
  throw new ConfigError(
    'aws.access.key.id',
    'No credentials for S3. Set both aws.access.key.id and aws.secret.access.key, or give the worker ' +
      'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN. ' +
      'Instance profiles are not supported.',
  )
}
