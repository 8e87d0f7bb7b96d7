/** Recreates the objects that the real Strimzi created, on a real or an in-memory API server. */
import { readFileSync } from 'node:fs'
import type { TlsIdentity } from '@samsa/base'
import { createCa, issueCertificate } from '@samsa/security/issuing'
import { clusterKinds } from '../../src/cluster/observe.ts'
import type { KubeApi } from '../../src/kube/api.ts'
import type { Kind } from '../../src/kube/kinds.ts'
import type { Fields, KubeObject, Labels } from '../../src/kube/objects.ts'
import { secretData } from '../../src/kube/secret-data.ts'
import { kafkaKind, nodePoolKind } from '../../src/resources/kinds.ts'

export interface ReplayOptions {
  readonly namespace: string
  readonly nowMs: number
  /** The recording has one node, whose objects are copied for the others. */
  readonly nodeCount: number
  /** A merge patch for the spec of the `Kafka`. */
  readonly spec?: Fields | undefined
}

export const strimziKinds: readonly Kind[] = [kafkaKind, nodePoolKind, ...clusterKinds]

const RECORDING = new URL('../recordings/strimzi-1.2.0.jsonl', import.meta.url)
const FIRST_NODE = 'shop-nodes-0'
/** RSA keys take long to generate, so all replays of the same day share them. */
const identities = new Map<string, TlsIdentity>()

/** Creates the cluster `shop`, with its owner references, statuses and field managers. */
export async function replayStrimzi(api: KubeApi, options: ReplayOptions): Promise<void> {
  const uids = new Map<string | undefined, string | undefined>()
  for (const { status, metadata: recorded, ...content } of readRecording(options)) {
    const kind = strimziKinds.find(({ name }) => name === content.kind)!
    const { name, namespace, labels, annotations, managedFields } = recorded
    const ownerReferences = recorded.ownerReferences?.map((it) => ({
      ...it,
      uid: uids.get(it.uid)!,
    }))
    const created = await api.create(kind, {
      ...content,
      metadata: { name, namespace, labels, annotations, ownerReferences },
      ...(kind.name === 'Secret' && { data: secretData(buildFiles(name, options)) }),
    } as KubeObject)
    uids.set(recorded.uid, created.metadata.uid)
    if (status && kind.group.endsWith('strimzi.io')) await api.setStatus(kind, created, status)
    await api.patch(kind, recorded, { metadata: { managedFields } })
  }
  if (options.spec)
    await api.patch(
      kafkaKind,
      { name: 'shop', namespace: options.namespace },
      { spec: options.spec },
    )
}

function readRecording({ namespace, nodeCount }: ReplayOptions): KubeObject[] {
  const nodeIds = Array.from({ length: nodeCount }, (_, id) => id)
  const copyForNodes = (object: KubeObject): KubeObject[] =>
    nodeIds.map(
      (id) =>
        JSON.parse(JSON.stringify(object).replaceAll(FIRST_NODE, `shop-nodes-${id}`)) as KubeObject,
    )
  const lines = readFileSync(RECORDING, 'utf8')
    .replaceAll('"namespace":"kafka"', `"namespace":"${namespace}"`)
    .replaceAll(/"clusterIP":"10[^\]]*\],/g, '')
  return lines
    .trim()
    .split('\n')
    .flatMap((line) => {
      const object = JSON.parse(line) as KubeObject & Readonly<Record<'spec' | 'status', Fields>>
      const { kind, metadata, spec, status } = object
      if (kind === 'KafkaNodePool')
        return {
          ...object,
          spec: { ...spec, replicas: nodeCount },
          status: { ...status, nodeIds, replicas: nodeCount },
        }
      if (kind === 'StrimziPodSet')
        return {
          ...object,
          spec: { ...spec, pods: (spec['pods'] as KubeObject[]).flatMap(copyForNodes) },
        }
      return metadata.name.endsWith(FIRST_NODE) ? copyForNodes(object) : object
    })
}

function buildFiles(secret: string, { namespace, nowMs }: ReplayOptions): Labels {
  const issue = (name: string, create: () => TlsIdentity): TlsIdentity => {
    const key = `${name} ${Math.floor(nowMs / 86_400_000)}`
    if (!identities.has(key)) identities.set(key, create())
    return identities.get(key)!
  }
  const optionsOf = (CN: string) => ({
    subject: { O: 'io.strimzi', CN },
    nowMs,
    keyType: 'rsa' as const,
  })
  const caOf = (role: string): TlsIdentity =>
    issue(role, () => createCa(optionsOf(`${role}-ca v0`)))
  const leafFiles = (file: string, commonName: string, hosts: readonly string[] = []): Labels => {
    const { key, chain } = issue(`${namespace}/${secret}`, () =>
      issueCertificate(caOf('cluster'), { ...optionsOf(commonName), hosts }),
    )
    return { [`${file}.key`]: key, [`${file}.crt`]: chain[0]! }
  }
  const [, role, isCertificate] = /^shop-(cluster|clients)-ca(-cert)?$/.exec(secret) ?? []
  if (role) return isCertificate ? { 'ca.crt': caOf(role).chain[0]! } : { 'ca.key': caOf(role).key }
  if (secret === 'shop-trustbundle')
    return {
      'cluster-ca.crt': caOf('cluster').chain[0]!,
      'clients-ca.crt': caOf('clients').chain[0]!,
    }
  if (secret === 'shop-cluster-operator-certs')
    return leafFiles('cluster-operator', 'cluster-operator')
  if (secret.endsWith('-certs')) return leafFiles('entity-operator', secret.replace(/-certs$/, ''))
  const suffixes = ['', `.${namespace}`, `.${namespace}.svc`, `.${namespace}.svc.cluster.local`]
  const hosts = [
    ...['bootstrap', 'brokers'].flatMap((name) => suffixes.map((it) => `shop-kafka-${name}${it}`)),
    ...suffixes.slice(2).map((it) => `${secret}.shop-kafka-brokers${it}`),
  ]
  return leafFiles(secret, 'shop-kafka', hosts)
}
