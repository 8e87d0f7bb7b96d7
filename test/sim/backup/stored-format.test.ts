import { readFileSync } from 'node:fs'
import { planBackupRestore, restoreBackup } from '@samsa/backup'
import { allOf } from '@samsa/client'
import { expect, test } from 'vitest'
import { BackupWorld, readValues } from './world.ts'

/** A store's objects in Base64. Users have such stores, so this file must never be regenerated. */
const VERSION_1 = JSON.parse(
  readFileSync(new URL('version-1.json', import.meta.url), 'utf8'),
) as Record<string, string>
const AUTHORIZER = [
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found=true',
]

test('a backup of format version 1 is restored without its deleted, aborted and open records', () =>
  new BackupWorld({ source: AUTHORIZER }).run(async (world) => {
    const { source: cluster, bucket } = world
    const { admin } = cluster
    for (const [key, text] of Object.entries(VERSION_1))
      bucket.objects.set(key, Buffer.from(text, 'base64'))
    await restoreBackup(
      await planBackupRestore({ store: world.store(), admin, client: cluster.options() }),
    )

    expect(await readValues(cluster, 'orders')).toEqual(['1:first', '4:committed', '7:last'])
    expect(allOf(await admin.listGroupOffsets(['billing'])).get('billing')).toMatchObject([
      { offset: 4, metadata: 'note' },
    ])
    expect(allOf(await admin.listShareGroupOffsets(['workers'])).get('workers')).toMatchObject([
      { startOffset: 7 },
    ])
    expect(await admin.describeAcls()).toMatchObject([
      { resourceName: 'invoices', patternType: 'prefixed', operation: 'write' },
    ])
    expect(await admin.describeClientQuotas()).toEqual([
      { entity: { user: 'billing' }, quotas: { consumer_byte_rate: 1000 } },
    ])
    const configs = await admin.describeConfigs([
      { type: 'topic', name: 'orders', keys: ['segment.ms'] },
      { type: 'group', name: 'workers', keys: ['share.auto.offset.reset'] },
    ])
    expect(configs).toMatchObject([
      { value: [{ value: '3600000' }] },
      { value: [{ value: 'earliest' }] },
    ])
  }))
