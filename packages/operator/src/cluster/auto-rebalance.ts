/**
 * `spec.cruiseControl.autoRebalance`: generates an approved KafkaRebalance when brokers are added or removed, and
 * reports it in `status.autoRebalance`.
 */
import { isoTime } from '@samsa/base'
import { podKind, typeOf } from '../kube/kinds.ts'
import { hasStatus, httpStatus } from '../kube/kube-error.ts'
import { ownerReferenceTo } from '../kube/objects.ts'
import { selectorOf } from '../kube/selector.ts'
import type { ClusterPlan } from '../model/plan.ts'
import { nodeIdOf } from '../model/remembered-pools.ts'
import {
  hasFinalizer,
  isRetried,
  setFinalizer,
  stateConditionOf,
} from '../rebalances/rebalance-state.ts'
import type { AutoRebalanceMode, AutoRebalanceStatus } from '../resources/kafka.ts'
import { kafkaKind, podSetKind, rebalanceKind } from '../resources/kinds.ts'
import { annotation, label } from '../resources/labels.ts'
import { AUTO_REBALANCE_FINALIZER, type KafkaRebalance } from '../resources/rebalance.ts'
import { canonicalJson } from '../runtime/digest.ts'
import { writeStatus } from '../runtime/write-status.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { brokersOf } from './query-cluster.ts'
import { deleteObject } from '../runtime/ownership.ts'

const [ADD, REMOVE] = ['add-brokers', 'remove-brokers'] as const
/** How long a rebalance that failed, or left replicas behind, stays before it is replaced. */
const RETRY_MS = 60_000

/**
 * Lists the cluster's rebalances. Returns undefined if their CRD or RBAC rules are missing, as when only the operator's
 * image was upgraded.
 */
export async function listRebalances({
  context,
  kafka: { metadata },
}: ClusterPass): Promise<readonly KafkaRebalance[] | undefined> {
  const labels = selectorOf({ [label.cluster]: metadata.name })
  try {
    return (await context.api.list(rebalanceKind, { namespace: metadata.namespace, labels })).items
  } catch (error) {
    if (hasStatus(error, httpStatus.notFound) || hasStatus(error, httpStatus.forbidden)) {
      return undefined
    }
    throw error
  }
}

/** Records new brokers in the status. Must run before their pods are listed, after which they no longer look new. */
export async function recordNewBrokers(pass: ClusterPass, plan: ClusterPlan): Promise<void> {
  const { inventory, findings } = pass
  if (!isInvolved(pass)) return
  const listed = inventory.observed(podSetKind).flatMap(({ spec }) => spec.pods)
  const known = [...listed, ...inventory.observed(podKind)]
    .filter(({ metadata }) => metadata.labels?.[label.brokerRole] === 'true')
    .map(nodeIdOf)
  // The brokers of a cluster that is still being created have no replicas to share.
  const isScaled = findings.status?.operatorLastSuccessfulVersion !== undefined && known.length > 0
  const pending = pendingBrokersOf(pass, ADD)
  const added = brokersOf(plan)
    .map(({ id }) => id)
    .filter((id) => pending.includes(id) || (isScaled && !known.includes(id)))
  await setPendingBrokers(pass, ADD, settingsOf(pass, ADD) === undefined ? [] : added)
}

/**
 * Has the balancer empty the leaving brokers. Returns false if the operator has to drain them itself, because
 * `autoRebalance` does not cover removals.
 */
export async function rebalanceOnScaleDown(
  pass: ClusterPass,
  staying: readonly number[],
  leaving: readonly number[],
): Promise<boolean> {
  const all = isInvolved(pass) ? await listRebalances(pass) : undefined
  if (all === undefined) return false
  const isEnabled = settingsOf(pass, REMOVE) !== undefined
  const current = findGenerated(pass, all, REMOVE)
  const listed = current?.spec?.brokers ?? []
  const isReverted = !isEnabled || listed.some((id) => staying.includes(id))
  const { type: state, lastTransitionTime = '' } = (current && stateConditionOf(current)) ?? {}
  // Brokers are removed one by one as they become empty, which must not restart the execution.
  const isCurrent = !isReverted && leaving.every((id) => listed.includes(id))
  if (current !== undefined && isCurrent && state === 'Rebalancing' && !isDeleted(current)) {
    pass.findings.isInProgress = true
    return true
  }
  const brokers = isEnabled ? leaving : []
  if (brokers.length > 0) {
    await setPendingBrokers(pass, REMOVE, brokers)
    // Removal comes first. The new brokers stay in the status, and get a new rebalance afterwards.
    await discard(pass, findGenerated(pass, all, ADD))
  }
  const isSpent = state === 'Ready' && isDue(pass, lastTransitionTime)
  await runGenerated(pass, REMOVE, isSpent ? [] : brokers, current)
  if (brokers.length === 0) await setPendingBrokers(pass, REMOVE, [])
  return isEnabled
}

/** Has the balancer fill the new brokers. Must run only when all nodes are ready. */
export async function rebalanceOnScaleUp(pass: ClusterPass): Promise<void> {
  if (!isInvolved(pass)) return
  const all = await listRebalances(pass)
  if (all === undefined) {
    const message =
      'spec.cruiseControl.autoRebalance has no effect, because the operator cannot list KafkaRebalances. Install ' +
      'its CRDs and roles again with samsa operator install.'
    pass.findings.warnings.push({ reason: 'AutoRebalance', message })
    return
  }
  if (pendingBrokersOf(pass, REMOVE).length > 0) return
  const current = findGenerated(pass, all, ADD)
  const isFinished =
    current !== undefined &&
    isFor(current, pendingBrokersOf(pass, ADD)) &&
    (stateConditionOf(current)?.type === 'Ready' || isCancelled(current))
  if (isFinished) await setPendingBrokers(pass, ADD, [])
  await runGenerated(pass, ADD, pendingBrokersOf(pass, ADD), current)
  if (pass.kafka.spec?.cruiseControl?.autoRebalance === undefined && current === undefined) {
    await writeAutoRebalance(pass, undefined)
  }
}

/** Makes a mode's generated resource match the brokers, and reports its problems. Without brokers, deletes it. */
async function runGenerated(
  pass: ClusterPass,
  mode: AutoRebalanceMode,
  brokers: readonly number[],
  current: KafkaRebalance | undefined,
): Promise<void> {
  const { findings } = pass
  if (current === undefined) return brokers.length > 0 ? generate(pass, mode, brokers) : undefined
  const { type, message = '', lastTransitionTime = '' } = stateConditionOf(current) ?? {}
  const hasFailed = type === 'NotReady' && !isRetried(current)
  const isObsolete = isDeleted(current) || !isFor(current, brokers)
  if (isObsolete || (hasFailed && isDue(pass, lastTransitionTime))) return discard(pass, current)
  const { name } = current.metadata
  if (hasFailed || type === 'Stopped') {
    const text = hasFailed
      ? `KafkaRebalance ${name} failed, and is retried every minute. ${message}`
      : `KafkaRebalance ${name} was stopped. Annotate it with ${annotation.rebalance}=refresh to continue.`
    findings.warnings.push({ reason: 'AutoRebalance', message: text })
    findings.isHeldBack = true
    return
  }
  findings.isInProgress = true
  if (type !== 'NotReady') return
  const advice =
    mode === REMOVE
      ? ` To have the operator empty the brokers itself, remove ${REMOVE} from spec.cruiseControl.autoRebalance.`
      : ''
  const text = `KafkaRebalance ${name} is waiting. ${message}${advice}`
  findings.warnings.push({ reason: 'AutoRebalance', message: text })
}

async function generate(
  pass: ClusterPass,
  mode: AutoRebalanceMode,
  brokers: readonly number[],
): Promise<void> {
  const { context, kafka, findings } = pass
  const { name: cluster, namespace } = kafka.metadata
  const name = settingsOf(pass, mode)?.template?.name
  const template = name ? await context.api.get(rebalanceKind, { name, namespace }) : undefined
  if (name && template === undefined) {
    const message = `The automatic ${mode} rebalance is waiting for its template, KafkaRebalance ${name}. Create it, or remove it from spec.cruiseControl.autoRebalance.`
    findings.warnings.push({ reason: 'AutoRebalance', message })
    findings.isHeldBack = true
    return
  }
  await context.api.create(rebalanceKind, {
    ...typeOf(rebalanceKind),
    metadata: {
      name: generatedNameOf(pass, mode),
      namespace,
      labels: { [label.cluster]: cluster },
      annotations: { [annotation.rebalanceAutoApproval]: 'true' },
      finalizers: [AUTO_REBALANCE_FINALIZER],
      ownerReferences: [ownerReferenceTo(kafka)],
    },
    spec: { ...template?.spec, mode, brokers },
  })
  findings.isInProgress = true
}

/** Deletes a generated resource, which stops its execution. */
async function discard(pass: ClusterPass, generated: KafkaRebalance | undefined): Promise<void> {
  if (generated === undefined) return
  const { api } = pass.context
  pass.findings.isInProgress = true
  await setFinalizer(api, generated, AUTO_REBALANCE_FINALIZER, false)
  if (!isDeleted(generated))
    await deleteObject(
      pass.context,
      rebalanceKind,
      generated.metadata,
      'the automatic rebalance has ended or is replaced',
    )
}

function isInvolved({ kafka, findings }: ClusterPass): boolean {
  return (kafka.spec?.cruiseControl?.autoRebalance ?? findings.status?.autoRebalance) !== undefined
}

const settingsOf = ({ kafka }: ClusterPass, mode: AutoRebalanceMode) =>
  kafka.spec?.cruiseControl?.autoRebalance?.find((one) => one.mode === mode)

const generatedNameOf = ({ kafka }: ClusterPass, mode: AutoRebalanceMode): string =>
  `${kafka.metadata.name}-auto-rebalancing-${mode}`

const findGenerated = (
  pass: ClusterPass,
  all: readonly KafkaRebalance[],
  mode: AutoRebalanceMode,
) => all.find(({ metadata }) => metadata.name === generatedNameOf(pass, mode))

const isDeleted = ({ metadata }: KafkaRebalance): boolean =>
  metadata.deletionTimestamp !== undefined

/** The operator releases its finalizer before it deletes a resource, so one that has it was deleted by a user. */
const isCancelled = (generated: KafkaRebalance): boolean =>
  isDeleted(generated) && hasFinalizer(generated, AUTO_REBALANCE_FINALIZER)

const isFor = ({ spec }: KafkaRebalance, brokers: readonly number[]): boolean =>
  spec?.brokers?.join() === brokers.join()

const isDue = ({ context }: ClusterPass, since: string): boolean =>
  since <= isoTime(context.clock.wallMs() - RETRY_MS)

function pendingBrokersOf({ findings }: ClusterPass, mode: AutoRebalanceMode): readonly number[] {
  return findings.status?.autoRebalance?.modes?.find((one) => one.mode === mode)?.brokers ?? []
}

function setPendingBrokers(
  pass: ClusterPass,
  changed: AutoRebalanceMode,
  ids: readonly number[],
): Promise<void> {
  const modes = [REMOVE, ADD]
    .map((mode) => ({ mode, brokers: mode === changed ? ids : pendingBrokersOf(pass, mode) }))
    .filter(({ brokers }) => brokers.length > 0)
  const states = { [REMOVE]: 'RebalanceOnScaleDown', [ADD]: 'RebalanceOnScaleUp' } as const
  const state = modes[0] === undefined ? 'Idle' : states[modes[0].mode]
  const before = pass.findings.status?.autoRebalance
  return writeAutoRebalance(pass, {
    state,
    lastTransitionTime:
      before?.state === state ? before.lastTransitionTime : isoTime(pass.context.clock.wallMs()),
    modes: modes.length === 0 ? undefined : modes,
  })
}

async function writeAutoRebalance(
  { context, kafka, findings }: ClusterPass,
  autoRebalance: AutoRebalanceStatus | undefined,
): Promise<void> {
  const { status = {} } = findings
  const next = { ...status, autoRebalance }
  if (canonicalJson(next) === canonicalJson(status)) return
  findings.status = (await writeStatus(context, kafkaKind, { ...kafka, status }, next)).status
}
