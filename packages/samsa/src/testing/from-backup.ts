/** The `from` option of `startKafka`. */
import { fileURLToPath } from 'node:url'
import { types } from 'node:util'
import type { Address } from '@samsa/base'
import { type BackupSource, restoreLocalCluster } from '@samsa/cli/local'
import type * as api from '../../types/testing.d.ts'
import { checkText, rejectUnknownOptions } from '../options.ts'
import { OWN_CLIENT_ID } from './faults/client-ids.ts'
import type { TestSettings } from './settings.ts'

/** Throws a `TypeError` if the option is invalid. */
export function parseFrom(from: api.KafkaOptions['from']): BackupSource | undefined {
  if (from === undefined) return undefined
  if (from instanceof URL) return parseFrom(from.href)
  const given: api.BackupOptions = typeof from === 'string' ? { store: from } : from
  rejectUnknownOptions('startKafka: from', given, ['store', 'backup', 'at', 'topics'])
  const { store, backup, topics = [] } = given
  const at = types.isDate(given.at) ? given.at.toJSON() : given.at
  checkText('startKafka', 'from.store', store)
  if (backup !== undefined) checkText('startKafka', 'from.backup', backup)
  if (at !== undefined) checkText('startKafka', 'from.at', at)
  if (backup !== undefined && at !== undefined)
    throw new TypeError('startKafka: from.backup and from.at cannot be used together.')
  if (!Array.isArray(topics))
    throw new TypeError("startKafka: from.topics must be an array such as ['orders'].")
  for (const topic of topics) checkText('startKafka', 'each of from.topics', topic)
  return { store: store.startsWith('file://') ? fileURLToPath(store) : store, backup, at, topics }
}

export async function restoreFrom(
  source: BackupSource,
  { clock, logger, options }: TestSettings,
  nodes: readonly Address[],
  firstDirectory: string,
): Promise<void> {
  const services = options.with ?? []
  const outcome = await restoreLocalCluster(source, {
    nodes,
    directory: options.directory === undefined ? undefined : firstDirectory,
    connectSettings: ('connect' in services && services.connect) || {},
    clientId: OWN_CLIENT_ID,
    clock,
    logger,
  })
  logger.log('info', outcome)
}
