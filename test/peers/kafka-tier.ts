/** Apache Kafka ships no remote storage plug-in, but its tests have one that copies segments into a folder. */
import { join } from 'node:path'
import { cache } from './cache.ts'
import { installJars } from './installers.ts'
import { installKafka, KafkaRelease } from './kafka.ts'

/** Returns Apache Kafka with the class `LocalTieredStorage`, and installs both on first use. */
export async function installTieredKafka(): Promise<KafkaRelease> {
  const { version, directory } = await installKafka()
  const hasFixtures = version.localeCompare('4.4', 'en', { numeric: true }) >= 0
  const jar = `org.apache.kafka:kafka-storage:${version}:${hasFixtures ? 'test-fixtures' : 'test'}`
  const plugIn = await cache.install(`kafka-tier-${version}`, (into) =>
    installJars(join(into, 'libs'), [jar], ['*']),
  )
  return new KafkaRelease(version, directory, [plugIn])
}

/** Returns the server properties that tier into `folder`. Segments land in its subfolder `kafka-tiered-storage`. */
export function configureTier(folder: string, replicas: number): Record<string, string | number> {
  return {
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.name':
      'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
    'rsm.config.dir': folder,
    'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
    'rlmm.config.remote.log.metadata.topic.replication.factor': replicas,
    'rlmm.config.remote.log.metadata.topic.min.isr': Math.max(1, replicas - 1),
  }
}
