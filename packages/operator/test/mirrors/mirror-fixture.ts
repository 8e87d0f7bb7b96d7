import { typeOf } from '../../src/kube/kinds.ts'
import type { Fields } from '../../src/kube/objects.ts'
import { mirrorMakerKind } from '../../src/resources/kinds.ts'
import type { KafkaMirrorMaker2 } from '../../src/resources/mirror-maker.ts'
import { named } from '../cluster/fixture.ts'

export const SOURCE = 'a->b.MirrorSourceConnector'
export const CHECKPOINT = 'a->b.MirrorCheckpointConnector'

export function clusterOf(alias: string, fields: Fields = {}): Fields {
  return { alias, bootstrapServers: `${alias}:9092`, ...fields }
}

export function targetOf(fields: Fields = {}): Fields {
  const topics = { configStorageTopic: 'c', offsetStorageTopic: 'o', statusStorageTopic: 's' }
  return clusterOf('b', { groupId: 'g', ...topics, ...fields })
}

export function mirrorOf(fields: Fields = {}): Fields {
  return { source: clusterOf('a'), sourceConnector: {}, checkpointConnector: {}, ...fields }
}

export function mirrorMakerOf(spec: Fields = {}): KafkaMirrorMaker2 {
  const fields: Fields = { replicas: 1, target: targetOf(), mirrors: [mirrorOf()], ...spec }
  return { ...typeOf(mirrorMakerKind), metadata: named('my'), spec: fields }
}
