import { isoTime } from '@samsa/base'
import { eventKind, typeOf } from '../kube/kinds.ts'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import type { KubeObject } from '../kube/objects.ts'
import { label } from '../resources/labels.ts'
import type { Warning } from '../runtime/conditions.ts'
import { digestOf } from '../runtime/digest.ts'
import type { ClusterPass } from './cluster-pass.ts'

export interface ClusterEvent {
  /** The Event's name. It is deterministic, so that a repeated reconciliation does not create a duplicate. */
  readonly name: string
  readonly type: 'Normal' | 'Warning'
  readonly action: string
  readonly reason: string
  readonly note: string
  readonly related?: KubeObject
}

/**
 * The API server's size limit for a Kubernetes Event's note. The operator's notes are ASCII, so one character is
 * one byte.
 */
const NOTE_BYTES_MAX = 1024

/** Creates an Event on the `Kafka`. A failure is only logged. */
export async function recordEvent(
  { context, kafka }: Pick<ClusterPass, 'context' | 'kafka'>,
  { name, note, related, ...event }: ClusterEvent,
): Promise<void> {
  const labels = { [label.cluster]: kafka.metadata.name, [label.managed]: 'true' }
  try {
    await context.api.create(eventKind, {
      ...typeOf(eventKind),
      metadata: { name, namespace: kafka.metadata.namespace, labels },
      eventTime: `${isoTime(context.clock.wallMs()).slice(0, 19)}.000000Z`,
      reportingController: 'strimzi.io/cluster-operator',
      reportingInstance: 'samsa-cluster-operator',
      regarding: referenceTo(kafka),
      related: related && referenceTo(related),
      note: note.slice(0, NOTE_BYTES_MAX),
      ...event,
    })
  } catch (error) {
    if (!(error instanceof KubeError)) throw error
    if (error.status === httpStatus.conflict) return
    context.logger.log('warn', 'cannot create an Event', { event: name, cause: error.message })
  }
}

/**
 * Adds a Warning condition to the `Kafka` status. Also creates a Kubernetes Event, unless the status already had
 * the same warning.
 */
export async function warnWithEvent(pass: ClusterPass, warning: Warning): Promise<void> {
  const { reason, message } = warning
  const { metadata, status } = pass.kafka
  pass.findings.warnings.push(warning)
  if (status?.conditions?.some((it) => it.reason === reason && it.message === message)) return
  const name = `${metadata.name}.${digestOf([metadata.uid, metadata.resourceVersion, message])}`
  await recordEvent(pass, { name, type: 'Warning', action: 'Reconcile', reason, note: message })
}

function referenceTo({ apiVersion, kind, metadata: { name, namespace, uid } }: KubeObject): object {
  return { apiVersion, kind, name, namespace, uid }
}
