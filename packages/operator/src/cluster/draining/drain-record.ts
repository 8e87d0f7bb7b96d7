/**
 * Tracks the reassignments and cordons that the operator started. Kafka does not store who started one, so the
 * operator records each before starting it.
 */
import { loadStoredState, type StoredState } from '../stored-state.ts'
import { claimKind } from '../../kube/kinds.ts'
import { claimsOf } from '../../model/claims.ts'
import type { ClusterPlan } from '../../model/plan.ts'
import { parsedAnnotation } from '../../model/remembered-pools.ts'
import { annotation } from '../../resources/labels.ts'
import type { StrimziPodSet } from '../../resources/pod-set.ts'
import { canonicalJson } from '../../runtime/digest.ts'
import type { ClusterPass } from '../cluster-pass.ts'

export interface Drains {
  /** Brokers being drained. If one is no longer to be removed, its reassignments are cancelled. */
  readonly emptied: readonly number[]
  /**
   * Brokers that the operator has cordoned, so that they get no new partitions. A cordon is a dynamic broker config
   * that remains after the broker is removed, so the operator clears it when a new broker reuses the ID.
   */
  readonly cordoned: readonly number[]
  /** Brokers that were removed from the spec, until they are unregistered and have no replicas. */
  readonly leaving: readonly number[]
  /** True while the operator moves replicas in a cluster with a balancer, which must then start no execution. */
  readonly isMoving?: true | undefined
}

type BrokerList = 'emptied' | 'cordoned' | 'leaving'

const noDrains: Drains = { emptied: [], cordoned: [], leaving: [] }

/**
 * Loads the record from its StrimziPodSet. The controllers' PVCs have a backup, because cordons and reassignments are
 * in the metadata log, which outlives a `Kafka` that is deleted and applied again.
 */
export async function loadDrainRecord(
  pass: ClusterPass,
  plan: ClusterPlan,
  sets: readonly StrimziPodSet[],
): Promise<DrainRecord> {
  const key = annotation.drains
  const controllers = plan.nodes.filter(({ isController }) => isController)
  const names = claimsOf({ ...plan, nodes: controllers }).map(({ metadata }) => metadata.name)
  const backups = new Map(
    pass.inventory
      .observed(claimKind)
      .filter(({ metadata }) => names.includes(metadata.name) && !metadata.deletionTimestamp)
      .map(({ metadata }) => [metadata, metadata.annotations?.[key]]),
  )
  const stored = await loadStoredState<Partial<Drains>>(pass, plan, sets, key, {})
  const backup = parsedAnnotation(backups.values().find(Boolean)) as Drains | undefined
  let isBlank = Object.keys(stored.found).length === 0
  const found = { ...noDrains, ...(isBlank ? backup : stored.found) }
  const write = async (next: Drains): Promise<void> => {
    const text = canonicalJson(next)
    isBlank &&= backup === undefined && text === canonicalJson(noDrains)
    if (isBlank) return
    await stored.write(next)
    for (const [claim, saved] of backups) {
      if (saved === text) continue
      await pass.context.api.patch(claimKind, claim, { metadata: { annotations: { [key]: text } } })
      backups.set(claim, text)
    }
  }
  return new DrainRecord({ found, write })
}

export class DrainRecord {
  readonly #note: StoredState<Drains>
  #drains: Drains

  constructor(note: StoredState<Drains>) {
    this.#note = note
    this.#drains = note.found
  }

  of(list: BrokerList): readonly number[] {
    return this.#drains[list]
  }

  add(list: BrokerList, ids: readonly number[]): Promise<void> {
    return this.#set(list, [...new Set([...this.of(list), ...ids])])
  }

  remove(list: BrokerList, ids: readonly number[]): Promise<void> {
    const kept = this.of(list).filter((id) => !ids.includes(id))
    return this.#set(list, kept)
  }

  setMoving(isMoving: boolean): Promise<void> {
    this.#drains = { ...this.#drains, isMoving: isMoving || undefined }
    return this.#note.write(this.#drains)
  }

  #set(list: BrokerList, ids: readonly number[]): Promise<void> {
    this.#drains = { ...this.#drains, [list]: ids.toSorted((one, other) => one - other) }
    return this.#note.write(this.#drains)
  }
}
