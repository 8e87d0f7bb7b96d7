import type { Fields } from '../kube/objects.ts'
import type { KafkaClusterSpec } from '../resources/kafka.ts'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import { fileIn, variableNamed } from './config-providers.ts'
import { selectorLabels } from './metadata.ts'
import { initFiles, mountPaths } from './names.ts'
import type { ClusterPlan, NodePlan } from './plan.ts'
import type { Property } from './properties.ts'

const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution'
const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution'

interface Affinity extends Fields {
  readonly nodeAffinity?: {
    readonly [REQUIRED]?: {
      readonly nodeSelectorTerms?: readonly { readonly matchExpressions?: readonly Fields[] }[]
    }
  }
  readonly podAntiAffinity?: { readonly [PREFERRED]?: readonly Fields[] }
}

export function checkRack({ rack }: KafkaClusterSpec): void {
  if (rack === undefined) return
  if (rack.type === 'environment-variable') {
    if (/^[a-z_][\w.-]*$/i.test(rack.envVarName ?? '')) return
    throw new RefusedResourceError(
      'spec.kafka.rack has the type environment-variable: set envVarName to the name of a variable.',
    )
  }
  if (/^([a-z\d.-]{1,253}\/)?[A-Za-z\d][\w.-]{0,62}$/.test(rack.topologyKey ?? '')) return
  throw new RefusedResourceError(
    'spec.kafka.rack needs the key of a label as its topologyKey, such as topology.kubernetes.io/zone.',
  )
}

/** The label of Kubernetes' Nodes that names racks. */
export function topologyKeyOf({ rack }: KafkaClusterSpec): string | undefined {
  return rack?.type === 'environment-variable' ? undefined : rack?.topologyKey
}

export function rackProperties({ spec }: ClusterPlan, { isBroker }: NodePlan): Property[] {
  const { rack } = spec.kafka
  if (rack === undefined || !isBroker) return []
  const value =
    rack.type === 'environment-variable'
      ? variableNamed(rack.envVarName!)
      : fileIn(mountPaths.init, initFiles.rack)
  return [['broker.rack', value]]
}

/** The template's, and with it: only on machines that are in a rack, and in different racks where that can be. */
export function affinityOf(plan: ClusterPlan, { pool }: NodePlan): Fields | undefined {
  const given = pool.spec.template?.['pod']?.['affinity'] as Affinity | undefined
  const topologyKey = topologyKeyOf(plan.spec.kafka)
  if (topologyKey === undefined) return given
  const { nodeAffinity, podAntiAffinity } = given ?? {}
  const terms = nodeAffinity?.[REQUIRED]?.nodeSelectorTerms ?? []
  // One term that holds is enough for the scheduler, so each gets the demand.
  const nodeSelectorTerms = (terms.length > 0 ? terms : [{}]).map((term) => ({
    ...term,
    matchExpressions: [...(term.matchExpressions ?? []), { key: topologyKey, operator: 'Exists' }],
  }))
  const labelSelector = { matchLabels: selectorLabels(plan, 'kafka') }
  const apart = { weight: 100, podAffinityTerm: { topologyKey, labelSelector } }
  return {
    ...given,
    nodeAffinity: { ...nodeAffinity, [REQUIRED]: { nodeSelectorTerms } },
    podAntiAffinity: {
      ...podAntiAffinity,
      [PREFERRED]: [...(podAntiAffinity?.[PREFERRED] ?? []), apart],
    },
  }
}
