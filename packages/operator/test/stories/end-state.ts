import { X509Certificate } from 'node:crypto'
import {
  claimKind,
  configMapKind,
  deploymentKind,
  disruptionBudgetKind,
  type Kind,
  networkPolicyKind,
  podKind,
  roleBindingKind,
  roleKind,
  secretKind,
  serviceAccountKind,
  serviceKind,
} from '../../src/kube/kinds.ts'
import type { KubeObject, Labels, Pod } from '../../src/kube/objects.ts'
import { kafkaKind, nodePoolKind, podSetKind } from '../../src/resources/kinds.ts'
import { label, managedSelector } from '../../src/resources/labels.ts'
import { canonicalJson } from '../../src/runtime/digest.ts'
import { readKafka, type Stage } from './stage.ts'

const givenKinds: readonly Kind[] = [kafkaKind, nodePoolKind]
const madeKinds: readonly Kind[] = [
  podSetKind,
  podKind,
  deploymentKind,
  serviceKind,
  secretKind,
  configMapKind,
  claimKind,
  serviceAccountKind,
  roleKind,
  roleBindingKind,
  networkPolicyKind,
  disruptionBudgetKind,
]

/** Matches object fields that differ between test runs: times, counters and values chosen by Kubernetes. */
const CHANCE =
  /^(resourceVersion|creationTimestamp|lastTransitionTime|generation|observedGeneration|generateName|clusterIPs?|volumeName|pod-template-hash|topology\.kubernetes\.io\/.*|.*\.kubernetes\.io\/(revision|bound-by-controller))$/
const DIGEST = /(hash|revision)$/
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g

/**
 * Returns the cluster's Kubernetes objects by kind and name, without nondeterministic fields. IDs and digests are
 * replaced by numbers in order of first appearance, so equal values remain recognizable.
 */
export async function endStateOf(stage: Stage): Promise<Record<string, unknown>> {
  const { api, namespace } = stage
  const lists = await Promise.all([
    ...givenKinds.map((kind) => api.list(kind, { namespace })),
    ...madeKinds.map((kind) => api.list(kind, { namespace, labels: managedSelector })),
  ])
  const objects = lists.flatMap(({ items }) => items.map(essenceOf))
  const state = Object.fromEntries(objects.map((it) => [`${it.kind} ${it.metadata.name}`, it]))
  const clusterId = (await readKafka(stage))!.status!.clusterId!
  const numbers = new Map<string, number>()
  return JSON.parse(canonicalJson(state), (key, value: unknown) => {
    if (CHANCE.test(key)) return undefined
    if (typeof value !== 'string') return value
    if (key === 'uid' || DIGEST.test(key)) {
      if (!numbers.has(value)) numbers.set(value, numbers.size)
      return `<${numbers.get(value)}>`
    }
    return value
      .replaceAll(CERTIFICATE, describeCertificate)
      .replaceAll(clusterId, '<cluster id>')
      .replaceAll(namespace, '<namespace>')
  }) as Record<string, unknown>
}

/** Returns a deterministic name for a pod. A Deployment's pods have random names. */
export function stableNameOf({ metadata }: Pod): string {
  return metadata.labels?.[label.podName] ?? metadata.labels![label.name]!
}

function essenceOf(object: KubeObject): KubeObject {
  const { apiVersion, kind, metadata } = object
  if (kind === podKind.name) {
    // Omit the pod's spec, because Kubernetes adds defaults to it. The revision annotation, a digest of the pod's
    // definition, is compared instead.
    const { labels, annotations } = metadata
    return {
      apiVersion,
      kind,
      metadata: { name: stableNameOf(object as Pod), labels, annotations },
    }
  }
  if (kind === secretKind.name) return { ...object, data: filesOf(object['data'] as Labels) }
  return apiVersion.includes('strimzi.io/') ? object : { ...object, status: undefined }
}

function filesOf(data: Labels): Labels {
  return Object.fromEntries(
    Object.entries(data).map(([file, content]) => [
      file,
      file.endsWith('.crt') ? Buffer.from(content, 'base64').toString() : '<secret>',
    ]),
  )
}

function describeCertificate(pem: string): string {
  const { subject, issuer, subjectAltName } = new X509Certificate(pem)
  return JSON.stringify({ subject, issuer, subjectAltName })
}
