import type { OptimizationResult } from '@samsa/balancer/api'
import { type Condition, keyOf } from '../kube/objects.ts'
import { rebalanceKind } from '../resources/kinds.ts'
import { annotation } from '../resources/labels.ts'
import type { KafkaRebalance, RebalanceStatus } from '../resources/rebalance.ts'
import { type Warning, warningCondition } from '../runtime/conditions.ts'
import type { OperatorContext } from '../runtime/context.ts'
import { writeStatus } from '../runtime/write-status.ts'
import { warnOfIgnoredFields } from './plan-rebalance.ts'
import { acceptedRequests, type RebalanceState, setFinalizer, stateOf } from './rebalance-state.ts'
import { describeProposal, type ResultChanges, writeResult } from './result-config-map.ts'

/** The explanation of a state, and the status fields that change. */
export type StatusChanges = Omit<RebalanceStatus, 'conditions'> &
  Pick<Condition, 'reason' | 'message'>

/** Status changes that discard the last proposal. */
export const noProposal: StatusChanges = {
  sessionId: undefined,
  optimizationResult: undefined,
  progress: undefined,
}

/** A KafkaRebalance as the API server last returned it, and the operator's writes to it. */
export class TrackedRebalance {
  readonly #context: OperatorContext
  #resource: KafkaRebalance

  constructor(context: OperatorContext, resource: KafkaRebalance) {
    this.#context = context
    this.#resource = resource
  }

  get resource(): KafkaRebalance {
    return this.#resource
  }

  /** The value of the annotation `strimzi.io/rebalance`. */
  get request(): string | undefined {
    return this.#resource.metadata.annotations?.[annotation.rebalance]
  }

  /** Writes the status. Other fields keep their values, also `observedGeneration`, so that no spec change is missed. */
  async setState(state: RebalanceState, changes: StatusChanges = {}): Promise<void> {
    const { reason, message, ...fields } = changes
    const before = this.#resource
    const status = { ...before.status, ...fields }
    const conditions: Condition[] = [
      { type: state, status: 'True', ...(reason && { reason }), ...(message && { message }) },
      ...this.#listWarnings(state, status).map(warningCondition),
    ]
    this.#resource = await writeStatus(this.#context, rebalanceKind, before, {
      ...status,
      conditions,
    })
    if (stateOf(before) === state) return
    const logged = { resource: keyOf(before.metadata), state, ...(message && { message }) }
    this.#context.logger.log('info', 'a rebalance changed its state', logged)
  }

  /** Removes the annotation `strimzi.io/rebalance` if it has this value. */
  async clearRequest(request: string): Promise<void> {
    if (this.request !== request) return
    const { metadata } = this.#resource
    this.#resource = await this.#context.api.patch(rebalanceKind, metadata, {
      metadata: {
        resourceVersion: metadata.resourceVersion,
        annotations: { [annotation.rebalance]: null },
      },
    })
  }

  async setFinalizer(finalizer: string, isWanted: boolean): Promise<void> {
    this.#resource = await setFinalizer(this.#context.api, this.#resource, finalizer, isWanted)
  }

  /** Writes a proposal's loads to the ConfigMap, and returns the status fields that describe the proposal. */
  async saveProposal(result: OptimizationResult): Promise<StatusChanges> {
    const { name } = this.#resource.metadata
    const isSaved = await writeResult(this.#context.api, this.#resource, describeProposal(result))
    return {
      optimizationResult: { ...result.summary, ...(isSaved && { afterBeforeLoadConfigMap: name }) },
      progress: isSaved ? { rebalanceProgressConfigMap: name } : undefined,
    }
  }

  async saveProgress(changes: ResultChanges): Promise<void> {
    await writeResult(this.#context.api, this.#resource, changes)
  }

  #listWarnings(state: RebalanceState, status: RebalanceStatus): Warning[] {
    const { spec, metadata } = this.#resource
    const warnings = warnOfIgnoredFields(spec)
    if (status.optimizationResult !== undefined && status.progress === undefined) {
      const message = `The load and the progress are not published, because the name of ConfigMap ${metadata.name} is taken. Rename this resource.`
      warnings.push({ reason: 'ForeignObjects', message })
    }
    const { request } = this
    const accepted: readonly string[] = acceptedRequests[state]
    // A request that causes this change of state is removed only after the status is written.
    const isSettled = stateOf(this.#resource) === state && accepted.length > 0
    if (request !== undefined && isSettled && !accepted.includes(request)) {
      const message = `The annotation ${annotation.rebalance}=${request} has no effect in the state ${state}. Use ${accepted.join(' or ')}.`
      warnings.push({ reason: 'InvalidAnnotation', message })
    }
    return warnings
  }
}
