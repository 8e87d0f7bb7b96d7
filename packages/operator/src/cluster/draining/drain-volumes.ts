import { partitionNameOf } from '@samsa/base'
import type { LogDirectory, Outcome } from '@samsa/client'
import {
  type ClusterModel,
  type ModelDirectory,
  type Move,
  type Proposal,
  ProposalError,
  readModel,
} from '@samsa/reassignment'
import { podKind } from '../../kube/kinds.ts'
import type { ClusterPlan } from '../../model/plan.ts'
import { logDirectoriesIn, logDirectoriesOf } from '../../model/volumes.ts'
import { proposeRequiredMoves } from '../../runtime/propose-moves.ts'
import type { ClusterPass } from '../cluster-pass.ts'
import { setCordons } from './cordons.ts'
import { type DrainContext, REFUSED, startMoves } from './draining.ts'

/** A broker whose pod still has volumes that were removed from its KafkaNodePool. */
export interface VolumeDrain {
  readonly id: number
  readonly podName: string
  /** The log directories on the removed volumes. */
  readonly paths: readonly string[]
  /** Whether the pod already mounts all volumes that its KafkaNodePool specifies. */
  readonly hasTargets: boolean
}

/**
 * Finds brokers with volumes that are being removed. Checks pods, not StrimziPodSets: a volume can receive
 * partitions until its node restarts without it.
 */
export function findVolumeDrains({ inventory }: ClusterPass, wanted: ClusterPlan): VolumeDrain[] {
  const pods = new Map(inventory.observed(podKind).map((pod) => [pod.metadata.name, pod]))
  return wanted.nodes.flatMap(({ id, isBroker, podName, pool }) => {
    const pod = pods.get(podName)
    if (!isBroker || pod === undefined) return []
    const kept = logDirectoriesOf(pool.spec.storage, id)
    const mounted = logDirectoriesIn(pod, id)
    const paths = mounted.filter((path) => !kept.includes(path))
    const hasTargets = kept.every((path) => mounted.includes(path))
    return paths.length === 0 ? [] : { id, podName, paths, hasTargets }
  })
}

/**
 * Starts the next moves between log directories. Returns the brokers that still have replicas to move or did not
 * respond, and undefined if the cluster did not respond.
 */
export async function drainVolumes(
  context: DrainContext,
  all: readonly VolumeDrain[],
): Promise<VolumeDrain[] | undefined> {
  const { attempt, clock, findings, record, running } = context
  const able = all.filter(({ id, hasTargets }) => running.has(id) && hasTargets)
  if (able.length === 0) return []
  const logDirs = await attempt(async (admin) => {
    await setCordons(admin, record, new Map(able.map(({ id, paths }) => [id, paths.join(',')])))
    return admin.describeLogDirs({ brokerIds: able.map(({ id }) => id) })
  })
  if (logDirs === undefined) return undefined
  const unresponsive = able.filter(({ id }) => logDirs.get(id)?.ok !== true)
  const held = able.flatMap(({ id: brokerId, paths }) => {
    const outcome = logDirs.get(brokerId)
    return (outcome?.ok ? outcome.value : [])
      .filter(({ path }) => paths.includes(path))
      .map(({ path, replicas }) => ({ brokerId, path, count: replicas.length }))
  })
  const busy = able.filter(({ id }) => held.some((it) => it.brokerId === id && it.count > 0))
  if (busy.length === 0) return unresponsive
  const model = await attempt((admin) => readModel(admin))
  if (model === undefined) return undefined
  const directories = held.filter(({ brokerId, path }) =>
    directoriesOf(model, brokerId).some((it) => it.path === path),
  )
  try {
    const proposal = await proposeRequiredMoves(clock, model, { kind: 'remove-disks', directories })
    const { moves, problem } = selectFittingMoves(model, proposal)
    if (problem !== undefined) findings.warnings.push({ reason: REFUSED, message: problem })
    // A drain that cannot move anything must not block the KafkaRebalance that would make room for it.
    const isStuck = problem !== undefined && moves.length === 0 && !hasCopies(logDirs)
    if (isStuck) return [...busy, ...unresponsive]
    const count = held.reduce((sum, it) => sum + it.count, 0)
    await startMoves(
      context,
      moves,
      `Replicas still to be moved off the removed volumes: ${count}.`,
    )
  } catch (error) {
    if (!(error instanceof ProposalError)) throw error
    findings.warnings.push({ reason: REFUSED, message: error.message })
  }
  return [...busy, ...unresponsive]
}

function hasCopies(logDirs: ReadonlyMap<number, Outcome<readonly LogDirectory[]>>): boolean {
  return logDirs
    .values()
    .flatMap((outcome) => (outcome.ok ? outcome.value : []))
    .some(({ replicas }) => replicas.some(({ isFuture }) => isFuture))
}

function directoriesOf({ brokers }: ClusterModel, brokerId: number): readonly ModelDirectory[] {
  return brokers.find(({ id }) => id === brokerId)?.directories ?? []
}

/** Leaves out the moves that would fill a volume, which a proposal contains if there is no other way. */
export function selectFittingMoves(
  model: ClusterModel,
  { before, moves, stranded }: Pick<Proposal, 'before' | 'moves' | 'stranded'>,
): { readonly moves: readonly Move[]; readonly problem: string | undefined } {
  const roomBytes = new Map(
    before.flatMap(({ id, directories }) =>
      directories.map(({ path, diskBytes }) => {
        const { capacityBytes = 0 } = directoriesOf(model, id).find((it) => it.path === path) ?? {}
        return [`${id} ${path}`, capacityBytes - diskBytes] as const
      }),
    ),
  )
  const unplaced = stranded.map((it) => `has enough space for partition ${partitionNameOf(it)}`)
  const fitting = moves.flatMap((move) => {
    const directories = move.directories.filter(({ brokerId, to }) => {
      const leftBytes = (roomBytes.get(`${brokerId} ${to}`) ?? 0) - move.sizeBytes
      if (leftBytes > 0) roomBytes.set(`${brokerId} ${to}`, leftBytes)
      else
        unplaced.push(
          `on broker ${brokerId} has enough space for partition ${partitionNameOf(move)}`,
        )
      return leftBytes > 0
    })
    return directories.length === 0 ? [] : { ...move, directories }
  })
  const problem = unplaced[0] && `No remaining volume ${unplaced[0]}. Add a volume, or enlarge one.`
  return { moves: fitting, problem }
}
