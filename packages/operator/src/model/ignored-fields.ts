import type { Fields } from '../kube/objects.ts'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import { type Fate, fateIn, type GivenField } from './field-fate.ts'
import { kafkaFate, nodePoolFate } from './field-fates.table.ts'
import type { ClusterPlan, Warn } from './plan.ts'

/** A field that is ignored, rejected or unknown. */
interface Finding {
  readonly path: string
  /** The field's rule; undefined if it is not in the table, since Strimzi's CRDs may be newer than this operator. */
  readonly fate: Fate | undefined
}

/** Maximum field paths listed per cause, to keep the status readable and within the resource size limit. */
const PATHS_NAMED_MAX = 20

/** Checks the `Kafka` and its pools against the field support table. Throws `RefusedResourceError`. */
export function checkFields(plan: ClusterPlan, warn: Warn): void {
  const ofSpec = (fate: Fate, value: unknown): Finding[] =>
    findingsOf('spec', fate, { value, owner: {}, plan })
  const findings = [
    ...ofSpec(kafkaFate, plan.spec),
    ...plan.pools.flatMap(({ name, resource }) =>
      ofSpec(nodePoolFate, resource?.spec).map(({ path, fate }) => ({
        path: `${path} of pool ${name}`,
        fate,
      })),
    ),
  ]
  const refusals = findings.filter(({ fate }) => fate?.outcome === 'refused')
  const refusal = refusals.find(({ path }) => path.endsWith('.type')) ?? refusals[0]
  if (refusal !== undefined) throw new RefusedResourceError(`${refusal.path} ${refusal.fate?.why}.`)

  const byCause = Map.groupBy(findings, ({ fate }) => fate?.why)
  const unknown = byCause.get(undefined)
  byCause.delete(undefined)
  if (byCause.size > 0) {
    const told = [...byCause].map(([why, group]) => `${pathsText(group)} (${why})`)
    warn({ reason: 'IgnoredFields', message: `These fields have no effect: ${told.join('; ')}.` })
  }
  if (unknown === undefined) return
  warn({
    reason: 'UnknownFields',
    message: `These fields are unknown to this version of Samsa and have no effect: ${pathsText(unknown)}.`,
  })
}

function findingsOf(path: string, listed: Fate | undefined, given: GivenField): Finding[] {
  const { value, plan } = given
  if (value === undefined || value === null) return []
  const fate = listed?.instead?.(given) ?? listed
  if (fate?.outcome !== 'honoured') return [{ path, fate }]
  const { fields, items } = fate
  const owner = value as Fields
  if (items !== undefined) {
    return (value as readonly Fields[]).flatMap((item, at) => {
      const name = typeof item['name'] === 'string' ? item['name'] : at
      return findingsOf(`${path}[${name}]`, items, { value: item, owner, plan })
    })
  }
  if (fields === undefined) return []
  return Object.keys(owner)
    .sort()
    .flatMap((name) =>
      findingsOf(`${path}.${name}`, fateIn(fields, name), { value: owner[name], owner, plan }),
    )
}

function pathsText(findings: readonly Finding[]): string {
  const named = findings.slice(0, PATHS_NAMED_MAX).map(({ path }) => path)
  const rest = findings.length - named.length
  return named.join(', ') + (rest > 0 ? ` and ${rest} more` : '')
}
