import { partitionNameOf } from '@samsa/base'
import { ClientError } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import type { Flow } from '../flow/flow.ts'
import { listConsumerGroups, mapInSlices } from '../offsets/cluster-view.ts'
import { GroupTranslator, type TranslatedOffset } from '../offsets/group-translator.ts'
import { findSkip, syncGroup } from '../offsets/sync-group.ts'
import { findTargetLoss } from '../offsets/target-losses.ts'
import { checkAcls } from './acl-check.ts'
import { assessGroup, toPartitionStatus } from './group-status.ts'
import { listLeftOut } from './left-out.ts'
import { checkSwitch } from './switch-check.ts'
import { readTopicStatuses } from './topic-status.ts'
import type {
  CheckedStatus,
  FailoverOptions,
  FailoverResult,
  MirrorStatus,
  StatusFilters,
} from './types.ts'

interface Groups {
  readonly sourceError: string | null
  readonly translated: ReadonlyMap<string, readonly TranslatedOffset[]>
  /** Whether each group has members on the source. Undefined if the source is unreachable. */
  readonly onSource: ReadonlyMap<string, boolean> | undefined
  readonly onTarget: ReadonlyMap<string, boolean>
}

/** Reports a flow's lag, and which groups can fail over. Rejects with `ClientError` if the target is unreachable. */
export function readMirrorStatus(flow: Flow, filters: StatusFilters): Promise<MirrorStatus> {
  return withStatus(flow, filters, (status) => Promise.resolve(status))
}

/** Like `readMirrorStatus`, but also finds out whether it is safe to switch to the target, and what is not copied. */
export function checkMirror(flow: Flow, filters: StatusFilters): Promise<CheckedStatus> {
  return withStatus(flow, filters, async (status, translator) => {
    if (status.sourceError !== null)
      return {
        ...status,
        obstacles: ['The source is unreachable, so the target cannot be compared with it.'],
        leftOut: [],
      }
    const { obstacles, leftOut } = await checkSwitch(flow, translator, status)
    // A deleted source topic has no partitions, and its ACLs may be gone with it.
    const topics = status.topics.filter(({ partitions }) => partitions.length > 0)
    const { source, target } = translator
    const acls = await checkAcls(source.admin, target.admin, topics, filters.syncsAcls ?? true)
    return {
      ...status,
      warnings: [...status.warnings, ...warnOfAbortedRecords(flow, translator), ...acls.warnings],
      obstacles: [...obstacles, ...acls.obstacles],
      leftOut: [...leftOut, ...(await listLeftOut(flow, translator, filters))],
    }
  })
}

/**
 * Warns that a `read_uncommitted` mirror may have copied records of aborted transactions. This does not fail the
 * switchover check, because only reading all source records could show whether it has happened.
 */
function warnOfAbortedRecords({ source }: Flow, translator: GroupTranslator): readonly string[] {
  const hasTransactions = translator.source.topics!.has('__transaction_state')
  if (!hasTransactions || source.clients.consumer.isolationLevel === 'read_committed') return []
  return [
    `${source.alias} has transactional producers. Unless the mirror is exactly-once, it copies their aborted records as ordinary ones. To leave them out from now on, set ${source.alias}.consumer.isolation.level=read_committed.`,
  ]
}

async function withStatus<Result>(
  flow: Flow,
  filters: StatusFilters,
  use: (status: MirrorStatus, translator: GroupTranslator) => Promise<Result>,
): Promise<Result> {
  const warnings = new Set<string>()
  const translator = new GroupTranslator(flow, { ...filters, warn: (it) => warnings.add(it) })
  const { target } = translator
  try {
    const { sourceError, translated, onSource, onTarget } = await readGroups(
      translator,
      filters.groups,
    )
    const ids = [...translated.keys()].filter((id) => translated.get(id)!.length > 0).sort()
    const committed = await target.admin.listGroupOffsets(ids)
    const groups = await mapInSlices(ids, (groupId) =>
      assessGroup({
        groupId,
        offsets: translated.get(groupId)!,
        committed: committed.get(groupId)!,
        isActiveOnSource: onSource === undefined ? null : onSource.get(groupId) === true,
        isActiveOnTarget: onTarget.get(groupId) === true,
        findSkip: (at, offset) => findSkip(target, groupId, at, offset),
      }),
    )
    const topics = await readTopicStatuses(flow, translator, filters.topics, sourceError === null)
    const aliases = { source: flow.source.alias, target: flow.target.alias }
    return await use(
      { ...aliases, sourceError, topics, groups, warnings: [...warnings] },
      translator,
    )
  } finally {
    translator.close()
  }
}

/**
 * Commits a group's translated offsets on the target now. They come from the source, or from the checkpoints if it is
 * unreachable. Rejects with `ClientError`, whose error code is NON_EMPTY_GROUP if the group has members on the target.
 */
export async function failOverGroup(
  flow: Flow,
  groupId: string,
  options: FailoverOptions,
): Promise<FailoverResult> {
  const warnings = new Set<string>()
  const warn = (message: string): void => void warnings.add(message)
  const translator = new GroupTranslator(flow, { ...options, warn })
  try {
    const { sourceError, translated, onSource, onTarget } = await readGroups(
      translator,
      (id) => id === groupId,
    )
    if (onTarget.get(groupId) === true) {
      const message = `group ${groupId} has members on ${flow.target.alias}. Stop them before you change its offsets.`
      throw new ClientError('CLIENT_REFUSED', message, ErrorCode.NON_EMPTY_GROUP)
    }
    const offsets = translated.get(groupId) ?? []
    for (const message of await describeMissedRecords(translator, groupId, offsets)) warn(message)
    const isAhead = offsets.some(({ translation }) => (translation?.aheadRecords ?? 0) > 0)
    if (isAhead && onSource?.get(groupId) === false)
      warn(
        `Group ${groupId} has consumed records that the mirror has not copied yet. Run this again when it has, before you start the group, or the group will reread them.`,
      )
    const synced = await syncGroup(translator.target, groupId, offsets, { ...options, warn })
    return {
      groupId,
      sourceError,
      isActiveOnSource: onSource === undefined ? null : onSource.get(groupId) === true,
      partitions: synced.map((it) => ({ ...toPartitionStatus(it, it.before), action: it.action })),
      warnings: [...warnings],
    }
  } finally {
    translator.close()
  }
}

/**
 * Returns warnings about records that a group has not consumed and that the target has lost by truncation. They do not
 * stop the failover, because the source may be down for good.
 */
async function describeMissedRecords(
  { source, target }: GroupTranslator,
  groupId: string,
  offsets: readonly TranslatedOffset[],
): Promise<readonly string[]> {
  const ends = await target.listOffsets(offsets, 'latest')
  const messages: string[] = []
  for (const each of offsets) {
    if (each.route === undefined) continue
    const from = await findTargetLoss(each.route, each.upstream, ends.get(partitionNameOf(each)))
    if (from === undefined) continue
    messages.push(
      `Group ${groupId} would miss records of ${partitionNameOf(each.route.route)}, because ${target.alias} has lost copies from offset ${from} on. If ${source.alias} is available, run "samsa mirror status --check" before you start the group.`,
    )
  }
  return messages
}

async function readGroups(
  translator: GroupTranslator,
  isWanted: (groupId: string) => boolean,
): Promise<Groups> {
  const { source, target } = translator
  await target.admin.connect()
  await translator.readCheckpoints(isWanted)
  const live = await (async () => {
    // Connecting first detects an unreachable source quickly, whereas admin requests retry until their timeout.
    await source.admin.connect()
    const onSource = await listConsumerGroups(source.admin)
    return { onSource, offsets: await translator.readSource([...onSource.keys()].filter(isWanted)) }
  })().catch((error: unknown) => {
    if (error instanceof ClientError) return error
    throw error
  })
  await translator.readTarget()
  const onTarget = await listConsumerGroups(target.admin)
  if (live instanceof ClientError) {
    const translated = await translator.recall(translator.checkpointedGroups)
    return { sourceError: live.message, translated, onSource: undefined, onTarget }
  }
  const translated = await translator.translate(live.offsets)
  // A group whose source offsets cannot be read, as when its coordinator is offline, falls back to its checkpoints.
  const unread = translator.checkpointedGroups.filter(
    (id) => live.onSource.has(id) && !translated.has(id),
  )
  const recalled = await translator.recall(unread)
  return {
    sourceError: null,
    translated: new Map([...translated, ...recalled]),
    onSource: live.onSource,
    onTarget,
  }
}
