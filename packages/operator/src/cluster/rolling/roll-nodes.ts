/** What pods, their sets and their claims say of the nodes. */
import { claimKind, podKind } from '../../kube/kinds.ts'
import { isPodReady, type PersistentVolumeClaim, type Pod } from '../../kube/objects.ts'
import { nodeIdOf } from '../../model/remembered-pools.ts'
import { isPodCurrent } from '../../pod-sets/revision.ts'
import { annotation, label } from '../../resources/labels.ts'
import type { StrimziPodSet } from '../../resources/pod-set.ts'
import type { Inventory } from '../inventory.ts'

/** The reasons of Events; Strimzi's, except for the first two. */
export type RestartReason =
  | 'DeletePodAndPvc'
  | 'GiveUpLostVolumes'
  | 'ManualRollingUpdate'
  | 'KafkaCertificatesChanged'
  | 'ConfigChangeRequiresRestart'
  | 'PodHasOldRevision'
  | 'FileSystemResizeNeeded'

/** `changing`: its pod is being made or deleted. `down`: no process runs. `unready`: one runs, and does not serve. */
export type NodeState = 'changing' | 'down' | 'recovering' | 'unready' | 'ready'

export interface RollNode {
  readonly id: number
  readonly podName: string
  /** The roles with which it runs now. */
  readonly isBroker: boolean
  readonly isController: boolean
  readonly state: NodeState
  /** When its pod was made, as text that sorts. */
  readonly since: string
  /** Why it is due for a restart; none where it is not. */
  readonly reasons: readonly RestartReason[]
}

export interface RollObjects {
  /** As the sets want them. */
  readonly listed: readonly Pod[]
  readonly pods: readonly Pod[]
  readonly claims: readonly PersistentVolumeClaim[]
}

export function observedNodesOf(inventory: Inventory, sets: readonly StrimziPodSet[]): RollNode[] {
  const listed = sets.flatMap(({ spec }) => spec.pods)
  const [pods, claims] = [inventory.observed(podKind), inventory.observed(claimKind)]
  return rollNodesOf({ listed, pods, claims })
}

/** In the order of their ids. None is `recovering`: only the node itself can tell. */
export function rollNodesOf({ listed, pods, claims }: RollObjects): RollNode[] {
  const byName = (all: readonly Pod[]) => new Map(all.map((pod) => [pod.metadata.name, pod]))
  const live = byName(pods.filter(({ metadata }) => metadata.labels?.[label.controllerName]))
  const wanted = byName(listed)
  const nodes = [...new Map([...wanted, ...live])].map(([podName, pod]): RollNode => {
    const { labels, creationTimestamp = '', deletionTimestamp } = pod.metadata
    const want = wanted.get(podName)
    const stays = want !== undefined && live.has(podName) && deletionTimestamp === undefined
    return {
      id: nodeIdOf(pod),
      podName,
      isBroker: labels?.[label.brokerRole] === 'true',
      isController: labels?.[label.controllerRole] === 'true',
      state: stays ? stateOf(pod) : 'changing',
      since: creationTimestamp,
      reasons: stays ? reasonsOf(pod, want, claimsOfPod(pod, claims)) : [],
    }
  })
  return nodes.sort((one, other) => one.id - other.id)
}

export function claimsOfPod(
  { spec }: Pod,
  claims: readonly PersistentVolumeClaim[],
): PersistentVolumeClaim[] {
  const volumes = (spec['volumes'] ?? []) as readonly {
    readonly persistentVolumeClaim?: { readonly claimName: string }
  }[]
  const names = new Set(volumes.map((volume) => volume.persistentVolumeClaim?.claimName))
  return claims.filter(({ metadata }) => names.has(metadata.name))
}

export function isAnnotated({ annotations }: Partial<Pod['metadata']> = {}, name: string): boolean {
  return annotations?.[name]?.toLowerCase() === 'true'
}

function stateOf(pod: Pod): NodeState {
  if (isPodReady(pod)) return 'ready'
  const { phase, containerStatuses = [] } = pod.status ?? {}
  const state = containerStatuses.find(({ name }) => name === 'kafka')?.state
  const isRunning = state === undefined ? phase === 'Running' : state.running !== undefined
  return isRunning ? 'unready' : 'down'
}

function reasonsOf(
  pod: Pod,
  listed: Pod,
  claims: readonly PersistentVolumeClaim[],
): RestartReason[] {
  // One that comes from a template would be on the next pod too, and so on for ever.
  const asks = (name: string): boolean =>
    isAnnotated(pod.metadata, name) && !isAnnotated(listed.metadata, name)
  const differs = (name: string): boolean =>
    pod.metadata.annotations?.[name] !== listed.metadata.annotations?.[name]
  const isOld = !isPodCurrent(pod, listed)
  const hasOldCertificates = [annotation.trustHash, annotation.serverCertHash].some(differs)
  const reasons: (RestartReason | false)[] = [
    asks(annotation.deletePodAndClaims) && 'DeletePodAndPvc',
    asks(annotation.giveUpLostVolumes) && 'GiveUpLostVolumes',
    asks(annotation.manualRollingUpdate) && 'ManualRollingUpdate',
    isOld && hasOldCertificates && 'KafkaCertificatesChanged',
    isOld && differs(annotation.configurationHash) && 'ConfigChangeRequiresRestart',
    isOld && 'PodHasOldRevision',
    claims.some((claim) => awaitsRestart(claim, pod)) && 'FileSystemResizeNeeded',
  ]
  return reasons.filter((reason) => reason !== false)
}

/** The condition may outlast the restart that it asks for. */
function awaitsRestart({ status }: PersistentVolumeClaim, { metadata }: Pod): boolean {
  const pending = status?.conditions?.find(({ type }) => type === 'FileSystemResizePending')
  const since = pending?.status === 'True' ? pending.lastTransitionTime : undefined
  return since !== undefined && (metadata.creationTimestamp ?? '') < since
}
