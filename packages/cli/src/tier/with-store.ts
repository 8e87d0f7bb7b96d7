import { resolve } from 'node:path'
import { createNodeDoors } from '@samsa/base/node'
import {
  openSegmentStore,
  readStoreConfig,
  type SegmentStore,
  storePropertiesOf,
} from '@samsa/remote/tools'
import { type Word, word } from '../frame/option.ts'
import type { Terminal } from '../frame/terminal.ts'

export const storeWord: Word<string> = word(
  'STORE',
  'a folder, or s3://BUCKET/PREFIX with the optional parameters endpoint, region and path-style',
  { completes: 'folder' },
)

export const CREDENTIALS_NOTE: string = `S3's credentials come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or from AWS_WEB_IDENTITY_TOKEN_FILE.
The store is only read.`

export async function withStore<Value>(
  terminal: Terminal,
  place: string,
  task: (store: SegmentStore) => Promise<Value>,
): Promise<Value> {
  const isFolder = place !== '' && !place.includes('://')
  const config = readStoreConfig(storePropertiesOf(isFolder ? resolve(place) : place))
  const store = openSegmentStore(config, createNodeDoors(), { env: terminal.environment })
  try {
    await store.objects.check()
    return await task(store)
  } finally {
    store.close()
  }
}
