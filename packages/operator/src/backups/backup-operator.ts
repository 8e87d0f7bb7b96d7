import { failure, type Result } from '@samsa/base'
import { MISSING_REFERENCE, rejectMissingReferences } from '../component/check-references.ts'
import { Inventory, listObjects, ofKind } from '../component/inventory.ts'
import { type Owner, ownerOf, ownLabels } from '../component/owner.ts'
import { configMapKind, cronJobKind, jobKind, podKind, secretKind } from '../kube/kinds.ts'
import { hasStatus, httpStatus } from '../kube/kube-error.ts'
import { type Condition, keyOf, nameOfKey } from '../kube/objects.ts'
import { selects } from '../kube/selector.ts'
import { parseTimestampMs } from '../kube/timestamp.ts'
import type { DesiredObject } from '../model/plan.ts'
import type { KafkaBackup } from '../resources/backup.ts'
import type { Kafka } from '../resources/kafka.ts'
import { backupKind, kafkaKind, restoreKind } from '../resources/kinds.ts'
import { annotation } from '../resources/labels.ts'
import {
  failureCondition,
  isPaused,
  listConditions,
  notReady,
  paused,
  type Warning,
} from '../runtime/conditions.ts'
import type { OperatorContext, ResourceController } from '../runtime/context.ts'
import { clusterLabelOf, KubeController } from '../runtime/controller.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { measured } from '../runtime/metrics.ts'
import { deleteObject } from '../runtime/ownership.ts'
import { type PassResult, RECHECK_MS } from '../runtime/work-queue.ts'
import { writeStatus } from '../runtime/write-status.ts'
import {
  buildRunCondition,
  describeClusterProblem,
  isPending,
  type JobRun,
  listRuns,
  updateOutcomes,
} from './backup-runs.ts'
import {
  inspectSecrets,
  grantAccess,
  hasBeenReady,
  revokeUnusedAccess,
  type StoreJobContext,
  type StoreJobOptions,
} from './job-access.ts'
import { backupRights } from './job-acls.ts'
import { isProgressing, listOpenRestores } from './open-restores.ts'
import { isBackupRun, planBackup } from './plan-backup.ts'
import { listJobReferences } from './store-job.ts'

const PASSES_AT_ONCE_MAX = 5
/** A special name in the work queue, which queues every backup of its namespace. */
const ALL_BACKUPS = ''

/** Starts the controller of `KafkaBackup` resources. It never reads or changes a store. */
export function startBackupOperator(
  given: OperatorContext,
  options: StoreJobOptions,
): ResourceController {
  const context = { ...given, connect: options.connect }
  const controller: KubeController = new KubeController(context, {
    namespaces: options.namespaces,
    concurrency: PASSES_AT_ONCE_MAX,
    periodic: { kind: backupKind, resyncMs: options.resyncMs },
    isOptional: true,
    async reconcile(key) {
      const { name, namespace } = nameOfKey(key)
      if (name !== ALL_BACKUPS) return reconcile(context, options, key)
      for (const { metadata } of backups.flatMap((source) => [...source.values()]))
        if (metadata.namespace === namespace) controller.queue.add(keyOf(metadata))
      return {}
    },
  })
  const backups = controller.watchResources(backupKind, undefined)
  controller.count(backupKind, backups)
  controller.watchOwned(backupKind, [cronJobKind, jobKind, configMapKind, secretKind])
  // A Kafka's status changes with its certificates and its authorizer, and a restore suspends its backups.
  for (const kind of [kafkaKind, restoreKind])
    controller.watch({ kind, resourceOf: () => ALL_BACKUPS })
  return controller
}

async function reconcile(
  context: StoreJobContext,
  options: StoreJobOptions,
  key: string,
): Promise<PassResult> {
  const { resourceSelector = '', resyncMs, settings } = options
  const soon = { againMs: Math.min(resyncMs, RECHECK_MS) }
  const { api } = context
  const name = nameOfKey(key)
  const backup = await api.get(backupKind, name)
  if (backup === undefined || backup.metadata.deletionTimestamp !== undefined) {
    reportAge(context, name, undefined)
    return (await revokeUnusedAccess(context, options, backupKind, name.namespace)) ? {} : soon
  }
  const cluster = clusterLabelOf(backup)
  const kafka = cluster ? await api.get(kafkaKind, { ...name, name: cluster }) : undefined
  if (!selects(resourceSelector, (kafka ?? backup).metadata.labels)) {
    if (kafka !== undefined) reportAge(context, name, undefined)
    return { againMs: resyncMs }
  }
  try {
    const isHeld = await measured(context, backupKind.name, name.namespace, () =>
      reconcileBackup(context, ownerOf(backup, settings), kafka),
    )
    if (isHeld) return soon
  } catch (error) {
    if (!(error instanceof InvalidResourceError)) throw error
    if (error.reason === MISSING_REFERENCE) return soon
  }
  return { againMs: resyncMs }
}

/** Returns whether the operator has suspended the CronJob. On failure, writes the error to the status and rejects. */
async function reconcileBackup(
  context: StoreJobContext,
  owner: Owner<KafkaBackup>,
  kafka: Kafka | undefined,
): Promise<boolean> {
  const { resource, namespace } = owner
  const { generation, creationTimestamp } = resource.metadata
  let outcomes = updateOutcomes(resource.status ?? {}, [])
  const report = async (condition: Condition, warnings: readonly Warning[] = []): Promise<void> => {
    // Until a run succeeds, the age is that of the resource, so that an alert also notices a backup that never worked.
    reportAge(context, owner, outcomes.lastSuccessTime ?? creationTimestamp)
    const conditions = listConditions(warnings, condition)
    const status = { ...outcomes, conditions, observedGeneration: generation }
    await writeStatus(context, backupKind, resource, status)
  }
  try {
    // The CronJob keeps running while the resource is paused or invalid, so its runs are read first.
    const objects = await listObjects(context.api, [jobKind, podKind], namespace, ownLabels(owner))
    const runs = listRuns(ofKind(jobKind, objects).filter(isBackupRun), ofKind(podKind, objects))
    outcomes = updateOutcomes(outcomes, runs)
    if (isPaused(resource)) {
      await report(paused)
      return false
    }
    const secrets = await inspectSecrets(context, namespace, resource.spec)
    // An invalid resource must get no access.
    const { warnings } = planBackup(owner, secrets)
    const access = await prepareRuns(context, owner, kafka)
    const planned = planBackup(owner, secrets, !access.ok).objects
    await applyCronJob(context, owner, runs, planned)
    if (access.ok) {
      const references = listJobReferences(
        owner,
        'backup',
        planned.map(({ object }) => object),
      )
      await rejectMissingReferences(new Inventory(context.api, owner, []), namespace, references)
      const condition = buildRunCondition(outcomes, runs, context.clock.wallMs())
      await report(condition, [...warnings, ...access.value])
    } else await report(access.failure, warnings)
    return !access.ok
  } catch (error) {
    if (!hasStatus(error, httpStatus.conflict))
      await Promise.allSettled([report(failureCondition('apply', error))])
    throw error
  }
}

/**
 * Returns warnings, or why the CronJob must be suspended. A run without its ACLs would not see the topics. Kubernetes
 * starts a missed run as soon as the CronJob is resumed.
 */
async function prepareRuns(
  context: StoreJobContext,
  owner: Owner<KafkaBackup>,
  kafka: Kafka | undefined,
): Promise<Result<readonly Warning[], Condition>> {
  if (kafka === undefined || !hasBeenReady(kafka))
    return failure(notReady('ClusterNotReady', describeClusterProblem(owner, kafka)))
  const access = await grantAccess(context, owner, kafka, { type: 'backup', rights: backupRights })
  if (!access.ok) return failure(notReady('ClusterNotReady', access.failure))
  const restore = (await listOpenRestores(context.api, owner.namespace)).find(
    (it) => clusterLabelOf(it) === kafka.metadata.name && isProgressing(it),
  )
  if (restore === undefined) return access
  const message = `The schedule is suspended until KafkaRestore ${restore.metadata.name} has finished.`
  return failure(notReady('RestoreInProgress', message))
}

async function applyCronJob(
  context: OperatorContext,
  owner: Owner<KafkaBackup>,
  runs: readonly JobRun[],
  objects: readonly DesiredObject[],
): Promise<void> {
  const applied = await new Inventory(context.api, owner, []).applyAll(objects)
  const { metadata, spec } = ofKind(cronJobKind, applied)[0]!
  const revision = spec.jobTemplate.metadata.annotations?.[annotation.revision]
  // A pod that names a missing Secret or claim never starts, and would block all runs even after the spec is corrected.
  for (const { job } of runs.filter(isPending)) {
    const { annotations, ownerReferences = [] } = job.metadata
    if (
      annotations?.[annotation.revision] !== revision &&
      ownerReferences.some(({ uid }) => uid === metadata.uid)
    )
      await deleteObject(
        context,
        jobKind,
        job.metadata,
        'its KafkaBackup changed before it started',
      )
  }
}

/** Without a time, the series ends. */
function reportAge(
  { clock, metrics }: OperatorContext,
  { name, namespace }: { readonly name: string; readonly namespace: string },
  time: string | undefined,
): void {
  const sinceMs = parseTimestampMs(time ?? '')
  const labels = { name, resource_namespace: namespace }
  metrics.gaugeOf('samsa_backup_age_seconds', () => (clock.wallMs() - sinceMs) / 1000, labels)
}
