/** Third-party manifests: Strimzi's examples and typical user manifests. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { readManifests } from '../../src/install/read-manifests.ts'
import type { KubeApi } from '../../src/kube/api.ts'
import type { Condition, KubeObject } from '../../src/kube/objects.ts'
import { kafkaKind } from '../../src/resources/kinds.ts'

export interface Example {
  /** The example's path, such as `1.2.0/kafka/kafka-jbod.yaml`. */
  readonly name: string
  /** The Kubernetes objects in the example manifest, limited to the kinds that Samsa supports. */
  readonly objects: readonly KubeObject[]
}

const RELEASES = ['1.2.0', '0.48.0', '0.45.2']
const KINDS = /^Kafka(NodePool|Topic|User)?$/
const manifests = fileURLToPath(new URL('../model/manifests/', import.meta.url))

export const outcomesPath: string = join(manifests, 'outcomes.txt')

/** Loads Strimzi's example manifests from the directory named by SAMSA_REFERENCE. */
export function strimziExamples(reference: string, kinds: RegExp = KINDS): Example[] {
  return RELEASES.flatMap((release) => {
    const folder = join(reference, 'strimzi', release, 'examples')
    return globSync('**/*.yaml', { cwd: folder })
      .sort()
      .map((file) => ({
        name: `${release}/${file}`,
        objects: objectsIn(join(folder, file), kinds),
      }))
      .filter(({ objects }) => objects.length > 0)
  })
}

export function usersExamples(): Example[] {
  const sets = [['kafka'], ['kafka', 'kafka-node-pool', 'kafka-topic']]
  return sets.map((files) => ({
    name: `users/${files.join('+')}`,
    objects: files.flatMap((file) => objectsIn(join(manifests, `${file}.yaml`))),
  }))
}

function objectsIn(path: string, kinds: RegExp = KINDS): KubeObject[] {
  const text = readFileSync(path, 'utf8')
  if (![...text.matchAll(/^kind: (\w+)$/gm)].some(([, kind]) => kinds.test(kind!))) return []
  return readManifests(text, path).filter(({ kind }) => kinds.test(kind))
}

/**
 * Formats the test outcome for an accepted cluster: `made`, followed by its warning reasons, as in `made:
 * IgnoredFields KafkaVersion`.
 */
export function madeOutcome(
  warnings: readonly { readonly reason?: string | undefined; readonly isNote?: true }[],
): string {
  const reasons = [
    ...new Set(warnings.filter(({ isNote }) => !isNote).map(({ reason }) => reason ?? '')),
  ].sort()
  return reasons.length === 0 ? 'made' : `made: ${reasons.join(' ')}`
}

/**
 * Formats the outcome for a `Kafka` resource that the operator rejected. The error message is cut off at its first
 * comma.
 */
export function refusedOutcome(reason: string, message: string): string {
  return `refused: ${reason}: ${message.split(', ')[0]}`
}

/** Reads each `Kafka`'s outcome from its status, by name. A pending outcome starts with `waits`. */
export async function reportedOutcomes(
  api: KubeApi,
  namespace: string,
): Promise<Map<string, string>> {
  const { items } = await api.list(kafkaKind, { namespace })
  return new Map(
    items.map(({ metadata, status }) => [metadata.name, outcomeOf(status?.conditions ?? [])]),
  )
}

function outcomeOf(conditions: readonly Condition[]): string {
  const { type, reason = '', message = '' } = conditions.find((one) => one.type !== 'Warning') ?? {}
  // The table lists the warnings about a Kafka's own manifest, and this one is about its topics and users.
  const warnings = conditions.filter(
    (one) => one.type === 'Warning' && one.reason !== 'MissingEntityOperator',
  )
  if (type === 'Ready') return madeOutcome(warnings)
  const isRefused = /^(Invalid|Unsupported)/.test(reason)
  return isRefused ? refusedOutcome(reason, message) : `waits: ${reason}: ${message}`
}

/**
 * Reads the expected outcome of each example manifest. The key is the example's name, a space, and the name of the
 * `Kafka`.
 */
export function expectedOutcomes(): Map<string, string> {
  const paragraphs = readFileSync(outcomesPath, 'utf8').trim().split('\n\n')
  return new Map(
    paragraphs.flatMap((paragraph) => {
      const [outcome = '', ...clusters] = paragraph.split('\n')
      return clusters.map((cluster) => [cluster.trim(), outcome] as const)
    }),
  )
}
