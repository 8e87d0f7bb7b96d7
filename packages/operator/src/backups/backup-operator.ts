import { Inventory, listObjects, ofKind } from '../component/inventory.ts'
import { type Owner, ownerOf, ownLabels } from '../component/owner.ts'
import { configMapKind, cronJobKind, jobKind, podKind } from '../kube/kinds.ts'
import { hasStatus, httpStatus } from '../kube/kube-error.ts'
import { type Condition, nameOfKey } from '../kube/objects.ts'
import { selects } from '../kube/selector.ts'
import { parseTimestampMs } from '../kube/timestamp.ts'
import type { ModelSettings } from '../model/settings.ts'
import type { KafkaBackup } from '../resources/backup.ts'
import type { Kafka } from '../resources/kafka.ts'
import { backupKind, kafkaKind } from '../resources/kinds.ts'
import { annotation, label } from '../resources/labels.ts'
import { failureCondition, isPaused, notReady, paused } from '../runtime/conditions.ts'
import type { OperatorContext, ResourceController } from '../runtime/context.ts'
import { clusterLabelOf, KubeController } from '../runtime/controller.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { measured } from '../runtime/metrics.ts'
import { deleteObject } from '../runtime/ownership.ts'
import { type PassResult, RECHECK_MS } from '../runtime/work-queue.ts'
import { writeStatus } from '../runtime/write-status.ts'
import {
  type BackupRun,
  buildRunCondition,
  isPending,
  listRuns,
  updateOutcomes,
} from './backup-runs.ts'
import { buildBackupObjects } from './plan-backup.ts'

export interface BackupOperatorOptions {
  readonly namespaces: readonly (string | undefined)[]
  /** The selector applies to a backup's `Kafka`, not to the backup. */
  readonly resourceSelector: string | undefined
  readonly settings: ModelSettings
  readonly resyncMs: number
}

const PASSES_AT_ONCE_MAX = 5

/** Starts the controller of `KafkaBackup` resources. It never reads or changes a store. */
export function startBackupOperator(
  context: OperatorContext,
  options: BackupOperatorOptions,
): ResourceController {
  const controller = new KubeController(context, {
    namespaces: options.namespaces,
    concurrency: PASSES_AT_ONCE_MAX,
    periodic: { kind: backupKind, resyncMs: options.resyncMs },
    isOptional: true,
    reconcile: (key) => reconcile(context, options, key),
  })
  controller.count(backupKind, controller.watchResources(backupKind, undefined))
  controller.watchOwned(backupKind, [cronJobKind, jobKind, configMapKind])
  return controller
}

async function reconcile(
  context: OperatorContext,
  { resourceSelector = '', resyncMs, settings }: BackupOperatorOptions,
  key: string,
): Promise<PassResult> {
  const { api } = context
  const name = nameOfKey(key)
  const backup = await api.get(backupKind, name)
  if (backup === undefined || backup.metadata.deletionTimestamp !== undefined) {
    reportAge(context, name, undefined)
    return {}
  }
  const cluster = clusterLabelOf(backup)
  const kafka = cluster ? await api.get(kafkaKind, { ...name, name: cluster }) : undefined
  // The Kafka is not watched, so poll it while it is missing or new.
  const result = { againMs: hasBeenReady(kafka) ? resyncMs : Math.min(resyncMs, RECHECK_MS) }
  if (!selects(resourceSelector, (kafka ?? backup).metadata.labels)) {
    if (kafka !== undefined) reportAge(context, name, undefined)
    return result
  }
  try {
    await measured(context, backupKind.name, name.namespace, () =>
      reconcileBackup(context, ownerOf(backup, settings), kafka),
    )
  } catch (error) {
    if (!(error instanceof InvalidResourceError)) throw error
  }
  return result
}

/** On failure, writes the error to the status and then rejects. */
async function reconcileBackup(
  context: OperatorContext,
  owner: Owner<KafkaBackup>,
  kafka: Kafka | undefined,
): Promise<void> {
  const { resource, namespace } = owner
  const { generation, creationTimestamp } = resource.metadata
  let outcomes = updateOutcomes(resource.status ?? {}, [])
  const report = async (condition: Condition): Promise<void> => {
    // Until a run succeeds, the age is that of the resource, so that an alert also notices a backup that never worked.
    reportAge(context, owner, outcomes.lastSuccessTime ?? creationTimestamp)
    const status = { ...outcomes, conditions: [condition], observedGeneration: generation }
    await writeStatus(context, backupKind, resource, status)
  }
  try {
    // The CronJob keeps running while the resource is paused or invalid, so its runs are read first.
    const objects = await listObjects(context.api, [jobKind, podKind], namespace, ownLabels(owner))
    const runs = listRuns(ofKind(jobKind, objects), ofKind(podKind, objects))
    outcomes = updateOutcomes(outcomes, runs)
    if (isPaused(resource)) return await report(paused)
    const isHeld = !hasBeenReady(kafka)
    await applyCronJob(context, owner, runs, isHeld)
    if (!isHeld) return await report(buildRunCondition(outcomes, runs, context.clock.wallMs()))
    const problem = kafka ? 'has not become ready yet' : `does not exist in namespace ${namespace}`
    await report(
      notReady(
        'ClusterNotReady',
        `Kafka ${clusterLabelOf(resource)}, which the label ${label.cluster} names, ${problem}.`,
      ),
    )
  } catch (error) {
    if (!hasStatus(error, httpStatus.conflict))
      await Promise.allSettled([report(failureCondition('apply', error))])
    throw error
  }
}

async function applyCronJob(
  context: OperatorContext,
  owner: Owner<KafkaBackup>,
  runs: readonly BackupRun[],
  isHeld: boolean,
): Promise<void> {
  const applied = await new Inventory(context.api, owner, []).applyAll(
    buildBackupObjects(owner, isHeld),
  )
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

function hasBeenReady(kafka: Kafka | undefined): boolean {
  return kafka?.status?.operatorLastSuccessfulVersion !== undefined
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
