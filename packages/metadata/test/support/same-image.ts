import type {
  ClusterImage,
  ConfigsImage,
  MetadataImage,
  TopicImage,
  TopicsImage,
} from '../../src/image/image.ts'
import {
  type Same,
  sameConfigs,
  sameList,
  sameMap,
  sameNode,
  samePartition,
  sameRegistration,
} from '../../src/image/same.ts'

function sameItems<Item>(a: Iterable<Item>, b: Iterable<Item>, same: Same<Item>): boolean {
  return sameList([...a], [...b], same)
}

function sameCluster(a: ClusterImage, b: ClusterImage): boolean {
  return (
    sameMap(a.brokers, b.brokers, sameRegistration) &&
    sameMap(a.controllers, b.controllers, sameNode)
  )
}

function sameTopic(a: TopicImage, b: TopicImage): boolean {
  return (
    a === b ||
    (a.name === b.name && a.id === b.id && sameList(a.partitions, b.partitions, samePartition))
  )
}

function sameTopics(a: TopicsImage, b: TopicsImage): boolean {
  if (a === b) return true
  if (a.size !== b.size || !sameItems(a.ascending(''), b.ascending(''), sameTopic)) return false
  return [...a.values()].every(({ id, name }) => b.byId(id)?.name === name)
}

function sameResources(a: ConfigsImage, b: ConfigsImage): boolean {
  return (
    a === b ||
    sameItems(
      a.resources(),
      b.resources(),
      (x, y) => x.type === y.type && x.name === y.name && sameConfigs(x.entries, y.entries),
    )
  )
}

/** Deep equality for protocol messages, which contain only numbers, strings, bytes, arrays and objects. */
function sameMessage(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (a instanceof Uint8Array || b instanceof Uint8Array) {
    return (
      a instanceof Uint8Array && b instanceof Uint8Array && Buffer.from(a).equals(Buffer.from(b))
    )
  }
  const [names, others] = [Object.keys(a), Object.keys(b)]
  return (
    names.length === others.length &&
    names.every((name) =>
      sameMessage(
        (a as Readonly<Record<string, unknown>>)[name],
        (b as Readonly<Record<string, unknown>>)[name],
      ),
    )
  )
}

/**
 * Whether two metadata images are equal in every field. Admin tests use this to compare the live image with a
 * replay of the log.
 */
export function sameImage(a: MetadataImage, b: MetadataImage): boolean {
  return (
    a.offset === b.offset &&
    a.leaderEpoch === b.leaderEpoch &&
    a.features.metadataVersion === b.features.metadataVersion &&
    sameConfigs(a.features.levels, b.features.levels) &&
    a.nextProducerId === b.nextProducerId &&
    sameCluster(a.cluster, b.cluster) &&
    sameTopics(a.topics, b.topics) &&
    sameResources(a.configs, b.configs) &&
    sameItems(a.acls.values(), b.acls.values(), sameMessage) &&
    sameItems(a.clientQuotas.entries(), b.clientQuotas.entries(), sameMessage) &&
    sameItems(a.scramCredentials.entries(), b.scramCredentials.entries(), sameMessage) &&
    sameItems(a.delegationTokens.entries(), b.delegationTokens.entries(), sameMessage) &&
    sameMessage(a.zkMigration, b.zkMigration)
  )
}
