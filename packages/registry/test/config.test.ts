import { readSettings, type ServiceContext } from '@samsa/service'
import { expect, test } from 'vitest'
import { readRegistryConfig, type RegistryConfig } from '../src/config.ts'
import { registryKeys } from '../src/keys.table.ts'

function readConfig(...lines: readonly string[]): Promise<RegistryConfig> {
  const table = { name: 'registry', keys: registryKeys, clientPrefix: 'kafkastore.' } as const
  const file = { path: 'registry.properties', text: lines.join('\n') }
  const settings = readSettings(table, { file })
  return readRegistryConfig({ settings } as unknown as ServiceContext)
}

test("ZooKeeper's address stops the start unless the brokers are set too", async () => {
  const zooKeeper = 'kafkastore.connection.url=zookeeper:2181'
  await expect(readConfig(zooKeeper)).rejects.toThrow('Set kafkastore.bootstrap.servers')
  const config = await readConfig(zooKeeper, 'kafkastore.bootstrap.servers=kafka:9092')
  expect(config.store.topic).toBe('_schemas')
})
