import type { MetadataImage } from '../../src/image/image.ts'

const byKey = <Value>(map: Iterable<readonly [string, Value]>): Record<string, Value> =>
  Object.fromEntries([...map].sort(([a], [b]) => (a < b ? -1 : 1)))

export type PlainImage = Readonly<Record<string, unknown>>

/** Converts a metadata image to sorted plain data, for comparisons. */
export function plainImage(image: MetadataImage): PlainImage {
  const { cluster, configs, features, topics } = image
  return {
    offset: image.offset as number,
    leaderEpoch: image.leaderEpoch as number,
    metadataVersion: features.metadataVersion,
    levels: byKey(features.levels),
    brokers: byKey([...cluster.brokers].map(([id, it]) => [String(id), it] as const)),
    controllers: byKey([...cluster.controllers].map(([id, it]) => [String(id), it] as const)),
    topics: [...topics.ascending('')].map(({ name, id, partitions }) => ({
      name,
      id,
      partitions: partitions.map((partition) => ({ ...partition })),
    })),
    configs: byKey(
      [...configs.resources()].map(
        ({ type, name, entries }) => [`${type}:${name}`, byKey(entries)] as const,
      ),
    ),
    nextProducerId: image.nextProducerId,
    acls: byKey(image.acls.values().map((acl) => [acl.id, acl] as const)),
    clientQuotas: byKey(image.clientQuotas.entries()),
    scramCredentials: byKey(image.scramCredentials.entries()),
    delegationTokens: byKey(image.delegationTokens.entries()),
    zkMigration: image.zkMigration,
  }
}
