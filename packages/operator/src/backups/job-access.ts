/** Gives the pods of a backup or a restore a certificate and ACLs of their own, and revokes them. */
import { failure, type Result, success, type TlsIdentity } from '@samsa/base'
import { type Acl, ClientError, valueOf } from '@samsa/client'
import { issueCertificate } from '@samsa/security/issuing'
import { readOperatorTls } from '../certificates/operator-tls.ts'
import {
  DAY_MS,
  expiryMsOf,
  identityOf,
  keyTypeOf,
  ownCertificateOf,
  parseCertificates,
} from '../certificates/pem.ts'
import { Inventory } from '../component/inventory.ts'
import type { Owner } from '../component/owner.ts'
import { sentence } from '../component/pod-problem.ts'
import { type Kind, secretKind, typeOf } from '../kube/kinds.ts'
import type { KubeObject } from '../kube/objects.ts'
import { secretData, secretText } from '../kube/secret-data.ts'
import { selects } from '../kube/selector.ts'
import { metadataOf } from '../model/metadata.ts'
import { bootstrapServiceName, caKeySecretName, ORGANIZATION, ports } from '../model/names.ts'
import type { ModelSettings } from '../model/settings.ts'
import type { BackupSpec } from '../resources/backup.ts'
import type { Kafka } from '../resources/kafka.ts'
import { kafkaKind } from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import { awaitAll } from '../runtime/await-all.ts'
import type { Warning } from '../runtime/conditions.ts'
import type { AdminOf, ConnectAdmin, OperatorContext } from '../runtime/context.ts'
import { clusterLabelOf } from '../runtime/controller.ts'
import {
  jobPrincipalOf,
  parseJobPrincipal,
  planAclChanges,
  type Rights,
  warnOfDenials,
} from './job-acls.ts'
import { isFinished } from './open-restores.ts'
import { listTemplateSecrets } from './restrict-template.ts'
import {
  clientFiles,
  clientSecretName,
  type SecretFacts,
  type StoreJob,
  type StoreJobType,
} from './store-job.ts'

export type AclAdmin = AdminOf<'describeAcls' | 'createAcls' | 'deleteAcls'>

export interface StoreJobContext extends OperatorContext {
  readonly connect: ConnectAdmin<AclAdmin>
}

export interface StoreJobOptions {
  readonly namespaces: readonly (string | undefined)[]
  /** The selector applies to the `Kafka`, not to its backups and restores. */
  readonly resourceSelector: string | undefined
  readonly settings: ModelSettings
  readonly resyncMs: number
  readonly connect: ConnectAdmin<AclAdmin>
}

/** A controller limits the records that one request can write. */
const ACLS_PER_REQUEST = 1000

export function hasBeenReady(kafka: Kafka | undefined): boolean {
  return kafka?.status?.operatorLastSuccessfulVersion !== undefined
}

/** Returns warnings, or a sentence that says why the pods cannot work yet. */
export async function grantAccess(
  context: StoreJobContext,
  owner: Owner,
  kafka: Kafka,
  { type, rights }: { readonly type: StoreJobType; readonly rights: Rights },
): Promise<Result<readonly Warning[], string>> {
  if (!(await applyCertificate(context, owner, type, kafka)))
    return failure(
      `The cluster CA of Kafka ${kafka.metadata.name} cannot issue a certificate until its nodes trust its current key.`,
    )
  if (kafka.spec?.kafka.authorization === undefined) return success([])
  return withAdmin(context, kafka, async (admin) => {
    const existing = await admin.describeAcls()
    const { created, deleted } = planAclChanges(kafka, existing, jobPrincipalOf(owner), rights)
    await changeAcls(context, admin, 'createAcls', created)
    await changeAcls(context, admin, 'deleteAcls', deleted)
    return warnOfDenials(existing, rights)
  })
}

/**
 * Deletes the ACLs of a kind's resources that are gone or have finished, from every cluster of the namespace, because
 * a deleted resource no longer names its own. Returns false if a cluster could not be reached.
 */
export async function revokeUnusedAccess(
  context: StoreJobContext,
  { resourceSelector = '' }: StoreJobOptions,
  kind: Kind,
  namespace: string,
): Promise<boolean> {
  const { api } = context
  const kafkas = (await api.list(kafkaKind, { namespace })).items.filter(
    (it) =>
      selects(resourceSelector, it.metadata.labels) &&
      it.spec?.kafka.authorization !== undefined &&
      hasBeenReady(it),
  )
  const revoke = async (kafka: Kafka, admin: AclAdmin): Promise<void> => {
    // The ACLs are read first, so that the list of resources has each one that was granted access before.
    const existing = await admin.describeAcls()
    const isActive = (resource: KubeObject): boolean =>
      clusterLabelOf(resource) === kafka.metadata.name &&
      resource.metadata.deletionTimestamp === undefined &&
      !isFinished(resource)
    const { items } = await api.list(kind, { namespace })
    const active = new Set(items.filter(isActive).map(({ metadata }) => metadata.name))
    const unused = existing.filter(({ principal }) => {
      const resource = parseJobPrincipal(principal)
      return resource?.kind === kind.name && !active.has(resource.name)
    })
    await changeAcls(context, admin, 'deleteAcls', unused)
  }
  const outcomes = await awaitAll(
    kafkas.map((kafka) => withAdmin(context, kafka, (admin) => revoke(kafka, admin))),
  )
  return outcomes.every(({ ok }) => ok)
}

/** Reads the Secrets of a store and a template, except those with only CA certificates. */
export async function inspectSecrets(
  { api }: OperatorContext,
  namespace: string,
  { store, template }: Partial<Pick<BackupSpec | StoreJob, 'store' | 'template'>> = {},
): Promise<SecretFacts> {
  const names = [store?.secretName ?? '', ...listTemplateSecrets(template)].filter(
    (name) => name !== '' && !/-((cluster|clients)-ca-cert|trustbundle)$/.test(name),
  )
  const secrets = await awaitAll(names.map((name) => api.get(secretKind, { name, namespace })))
  const ofStore = secrets[names.indexOf(store?.secretName ?? '')]
  return {
    managed: names.filter((_, at) => secrets[at]?.metadata.labels?.[label.kind] !== undefined),
    storeKeys: ofStore && Object.keys(ofStore.data ?? {}),
  }
}

/**
 * The certificate follows the Cluster Operator's, whose issuer the nodes trust in every phase of a key replacement,
 * and which is renewed in time. Returns whether there is a certificate.
 */
async function applyCertificate(
  { api, clock }: OperatorContext,
  owner: Owner,
  type: StoreJobType,
  { metadata: cluster }: Kafka,
): Promise<boolean> {
  const { namespace } = owner
  const name = clientSecretName(owner, type)
  const inventory = new Inventory(api, owner, [])
  const [live, tls] = await Promise.all([
    inventory.find(secretKind, { name, namespace }),
    readOperatorTls(api, cluster),
  ])
  if (tls?.identity === undefined) return false
  const issuers = tls.identity.chain.slice(1).join('')
  const expiryMs = expiryMsOf(ownCertificateOf(tls.identity))
  const kept = identityOf(
    secretText(live, clientFiles.key),
    parseCertificates(secretText(live, clientFiles.certificate)),
  )
  const issue = async (): Promise<TlsIdentity | undefined> => {
    const secret = { name: caKeySecretName(cluster.name, 'cluster'), namespace }
    const key = secretText(await api.get(secretKind, secret), 'ca.key')
    const ca = identityOf(key, parseCertificates(issuers))
    const subject = { O: ORGANIZATION, OU: owner.kind, CN: owner.name }
    const nowMs = clock.wallMs()
    const days = Math.max(1, Math.ceil((expiryMs - nowMs) / DAY_MS))
    const keyType = keyTypeOf(ca && ownCertificateOf(ca))
    return ca && issueCertificate(ca, { subject, usages: ['client'], nowMs, days, keyType })
  }
  const isCurrent =
    kept?.chain.slice(1).join('') === issuers && expiryMsOf(ownCertificateOf(kept)) >= expiryMs
  const identity = isCurrent ? kept : ((await issue()) ?? kept)
  if (identity === undefined) return false
  const data = secretData({
    [clientFiles.certificate]: identity.chain.join(''),
    [clientFiles.key]: identity.key,
  })
  const metadata = metadataOf(owner, type, name)
  await inventory.apply(secretKind, [{ ...typeOf(secretKind), metadata, type: 'Opaque', data }])
  return true
}

async function withAdmin<Value>(
  { api, connect }: StoreJobContext,
  { metadata }: Kafka,
  use: (admin: AclAdmin) => Promise<Value>,
): Promise<Result<Value, string>> {
  const problem = `The operator cannot manage the ACLs of Kafka ${metadata.name}`
  const tls = await readOperatorTls(api, metadata)
  if (tls === undefined) return failure(sentence(problem, 'its own certificate is missing'))
  const host = `${bootstrapServiceName(metadata.name)}.${metadata.namespace}.svc`
  const admin = connect([{ host, port: ports.replication }], tls)
  try {
    return success(await use(admin))
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    return failure(sentence(problem, error.message))
  } finally {
    admin.close()
  }
}

async function changeAcls(
  { logger }: OperatorContext,
  admin: AclAdmin,
  change: 'createAcls' | 'deleteAcls',
  acls: readonly Acl[],
): Promise<void> {
  for (let start = 0; start < acls.length; start += ACLS_PER_REQUEST)
    for (const outcome of await admin[change](acls.slice(start, start + ACLS_PER_REQUEST)))
      valueOf<unknown>(outcome)
  for (const principal of new Set(acls.map((acl) => acl.principal)))
    logger.log('info', change === 'createAcls' ? 'created ACLs' : 'deleted ACLs', { principal })
}
