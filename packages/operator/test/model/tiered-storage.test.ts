import { parseProperties } from '@samsa/base'
import { loadStaticConfig } from '@samsa/config'
import { readStoreConfig } from '@samsa/object-store/config'
import { expect, test } from 'vitest'
import { nodeConfigMapsOf, restartConfigOf } from '../../src/model/node-config.ts'
import { factsOf, kafkaOf, planOf, poolOf } from '../support/resources.ts'

const AIVEN = 'io.aiven.kafka.tieredstorage'
const S3 = {
  'storage.backend.class': `${AIVEN}.storage.s3.S3Storage`,
  'storage.s3.bucket.name': 'tier',
  'storage.aws.access.key.id': 'id',
  'storage.aws.secret.access.key': '${strimzienv:SECRET}',
}

function planWith(manager: object, brokers = 2, config = {}) {
  const remoteStorageManager = {
    className: `${AIVEN}.RemoteStorageManager`,
    config: S3,
    ...manager,
  }
  return planOf({
    kafka: kafkaOf({ kafka: { config, tieredStorage: { type: 'custom', remoteStorageManager } } }),
    pools: [
      poolOf('a', { roles: ['controller'], replicas: 1 }),
      poolOf('b', { roles: ['broker'], replicas: brokers }),
    ],
  })
}

test('brokers get the store with its secrets, and controllers only the switch', () => {
  const plan = planWith({ classPath: '/opt/plugin/*' })
  const [controller, broker] = nodeConfigMapsOf(plan, factsOf(plan)).map(
    ({ data }) => data!['server.config']!,
  )
  expect(controller).toContain('remote.log.storage.system.enable=true')
  expect(controller).not.toContain('rsm.config')
  const secrets = { environment: { SECRET: 's' }, readFile: () => new Uint8Array(1) }
  const loaded = loadStaticConfig({ propertiesText: broker, secrets })
  if (!loaded.ok) throw loaded.failure[0]!
  expect([...loaded.value.unusedKeys, ...loaded.value.warnings]).toEqual([])
  const { backend } = readStoreConfig(loaded.value.given)
  expect(backend.kind === 's3' && backend.readCredentials()).toMatchObject({
    keys: { secretAccessKey: 's' },
  })
  const about = plan.warnings.filter(({ message }) => message.includes('tieredStorage'))
  expect(about).toMatchObject([{ isNote: true, message: expect.stringContaining('classPath') }])
})

test('the metadata topic fits the brokers unless the config says otherwise, and scaling restarts none', () => {
  const key = 'rlmm.config.remote.log.metadata.topic.replication.factor'
  const plans = [planWith({}, 1), planWith({}, 5), planWith({}, 5, { [key]: 4 })]
  const factors = plans.map((plan) => {
    const parsed = parseProperties(
      nodeConfigMapsOf(plan, factsOf(plan))[1]!.data!['server.config']!,
    )
    return parsed.ok && parsed.value.get(key)
  })
  expect(factors).toEqual(['1', '3', '4'])
  expect(plans[2]!.warnings.filter(({ message }) => message.includes(key))).toEqual([])
  const [small, large] = plans.map((plan) => restartConfigOf(plan, plan.nodes[1]!, factsOf(plan)))
  expect(small).toBe(large)
})

test('a store with which a broker would not start is rejected, but not a placeholder', () => {
  expect(() => planWith({ className: 'com.example.Manager' })).toThrow('com.example.Manager')
  expect(() => planWith({ config: { ...S3, 'encryption.enabled': true } })).toThrow(
    'encryption.enabled',
  )
  expect(() =>
    planWith({ config: { ...S3, 'storage.s3.bucket.name': '${strimzienv:B}' } }),
  ).not.toThrow()
})

test.for([
  ['gcs.GcsStorage', 'storage.gcs.bucket.name', 'storage.gcs.credentials.json'],
  ['azure.AzureBlobStorage', 'storage.azure.container.name', 'storage.azure.connection.string'],
] as const)('%s needs %s, and takes a placeholder in %s', ([name, bucketKey, secretKey]) => {
  const config = {
    'storage.backend.class': `${AIVEN}.storage.${name}`,
    [secretKey]: '${strimzienv:SECRET}',
  }
  expect(() => planWith({ config })).toThrow(`${bucketKey} must be set`)
  expect(() => planWith({ config: { ...config, [bucketKey]: 'tier' } })).not.toThrow()
})
