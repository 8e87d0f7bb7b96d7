import type { Fields } from '../kube/objects.ts'
import type { KafkaClusterSpec } from '../resources/kafka.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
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
    throw new InvalidResourceError(
      'spec.kafka.rack has type environment-variable, so envVarName must be the name of an environment variable.',
    )
  }
  if (/^([a-z\d.-]{1,253}\/)?[A-Za-z\d][\w.-]{0,62}$/.test(rack.topologyKey ?? '')) return
  throw new InvalidResourceError(
    'spec.kafka.rack.topologyKey must be a label key, such as topology.kubernetes.io/zone.',
  )
}

/** Returns the key of the Kubernetes Node label that gives a broker its rack. */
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

/**
 * Extends the template's affinity: pods must run on nodes with the rack label, and are spread across racks if
 * possible.
 */
export function affinityOf(plan: ClusterPlan, { pool }: NodePlan): Fields | undefined {
  const given = pool.spec.template?.['pod']?.['affinity'] as Affinity | undefined
  const topologyKey = topologyKeyOf(plan.spec.kafka)
  if (topologyKey === undefined) return given
  const { nodeAffinity, podAntiAffinity } = given ?? {}
  const terms = nodeAffinity?.[REQUIRED]?.nodeSelectorTerms ?? []
  // Node selector terms are ORed, so add the requirement to each term.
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
