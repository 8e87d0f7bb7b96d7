import { createNodeDoors } from '@samsa/base/node'
import {
  openSegmentStore,
  readStoreConfig,
  type SegmentStore,
  storePropertiesOf,
} from '@samsa/remote/tools'
import { type Word, word } from '../frame/option.ts'
import type { Terminal } from '../frame/terminal.ts'
import { readStoreLocation } from './store-location.ts'

export const storeWord: Word<string> = word(
  'STORE',
  'a folder, or s3://BUCKET/PREFIX with the optional parameters endpoint, region and path-style; for a prefix that does not end in a slash, write s3://BUCKET?prefix=PREFIX',
  { completes: 'folder' },
)

export const CREDENTIALS_NOTE: string = `S3's credentials come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or from AWS_WEB_IDENTITY_TOKEN_FILE.
The store is only read.`

/** The advice for a store in which a command finds nothing. */
export function describeEmpty({ objects, prefix }: SegmentStore): string {
  const where = prefix === '' ? objects.location : `${objects.location} under the prefix ${prefix}`
  const bare =
    prefix === '' ? '' : ` If that does not end in a slash, write s3://BUCKET?prefix=PREFIX.`
  return `There are no topics in ${where}. Name the brokers' folder or bucket, followed by their rsm.config.key.prefix.${bare}`
}

export async function withStore<Value>(
  terminal: Terminal,
  location: string,
  task: (store: SegmentStore) => Promise<Value>,
): Promise<Value> {
  const config = readStoreConfig(readStoreLocation(location, storePropertiesOf).properties)
  const store = openSegmentStore(config, createNodeDoors(), { env: terminal.environment })
  try {
    await store.objects.check()
    return await task(store)
  } finally {
    store.close()
  }
}
