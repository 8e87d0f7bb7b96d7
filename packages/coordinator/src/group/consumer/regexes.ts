import type { Clock } from '@samsa/base'
import type { MetadataImage } from '@samsa/metadata'
import { compileRegex } from '../../linear-regex.ts'
import type { GroupShard } from '../shard/group-shard.ts'
import type { ResolvedRegex } from './consumer-group.ts'
import { draftWrite, type GroupDraft } from './group-draft.ts'

/**
 * Minimum interval between re-evaluations of a group's regular expressions, so that creating many topics in quick
 * succession causes only one.
 */
const REFRESH_MS_MIN = 1000
/**
 * Matching regular expressions against topic names yields to the event loop after this many topics or this much
 * time.
 */
const TURN_MATCHES_MAX = 500
const TURN_MS_MAX = 1

type Resolved = ReadonlyMap<string, ResolvedRegex>

/**
 * Matches the group's regular expressions against the cluster's topics, if an expression is new or its result may
 * be outdated. With few topics, the result is added to the current coordinator write; otherwise it is written
 * later. Topics that the calling member is not authorized to describe are excluded.
 */
export function refreshRegexes(draft: GroupDraft, mayDescribe: (topic: string) => boolean): void {
  const { shard, group, groupId, nowMs } = draft
  if (group.regexCounts.size === 0) return
  const key = `regex ${groupId}`
  if (shard.context.timers.has(key)) return
  const due = [...group.regexCounts.keys()].filter((regex) =>
    isDue(draft, group.resolvedRegexes.get(regex)),
  )
  if (due.length === 0) return
  const steps = matchTopics(due, shard.environment.image, mayDescribe, shard.clock, nowMs)
  const first = steps.next()
  if (first.done === true) return store(draft, first.value)
  const resume = (): void =>
    shard.context.timers.set(key, 0, () => {
      const step = steps.next()
      if (step.done === true) storeLater(shard, groupId, step.value)
      else resume()
    })
  draft.onDecided.push(resume)
}

function isDue({ shard, nowMs }: GroupDraft, resolved: ResolvedRegex | undefined): boolean {
  if (resolved === undefined) return true
  const { topicNamesOffset, regexRefreshMs } = shard.environment
  const isOutdated = resolved.metadataOffset < topicNamesOffset
  // Even if no topic has changed, match the regular expression again periodically, to pick up changed ACLs.
  return Math.abs(nowMs - resolved.resolvedMs) >= (isOutdated ? REFRESH_MS_MIN : regexRefreshMs)
}

function* matchTopics(
  patterns: readonly string[],
  image: MetadataImage,
  mayDescribe: (topic: string) => boolean,
  clock: Clock,
  resolvedMs: number,
): Generator<void, Resolved> {
  const resolved = new Map<string, ResolvedRegex>()
  let matches = 0
  let turnStartMs = clock.monotonicMs()
  for (const pattern of patterns) {
    // An invalid pattern matches nothing. Clients' patterns are validated on arrival, but one that Apache Kafka stored
    // may exceed Samsa's limits.
    const regex = compileRegex(pattern)
    const topics: string[] = []
    for (const { name } of image.topics.values()) {
      if (regex.kind === 'valid' && regex.matches(name) && mayDescribe(name)) topics.push(name)
      if (++matches < TURN_MATCHES_MAX && clock.monotonicMs() - turnStartMs < TURN_MS_MAX) continue
      yield
      matches = 0
      turnStartMs = clock.monotonicMs()
    }
    resolved.set(pattern, { topics: topics.sort(), metadataOffset: image.offset, resolvedMs })
  }
  return resolved
}

function store(draft: GroupDraft, resolved: Resolved): void {
  const { regexCounts, resolvedRegexes } = draft.group
  for (const [regex, result] of resolved) {
    if (!regexCounts.has(regex)) continue
    const before = resolvedRegexes.get(regex)?.topics ?? []
    draft.needsNewEpoch ||= before.join() !== result.topics.join()
    draft.add(draft.records.regex(regex, result))
  }
}

/**
 * Stores the topics that a group's regular expressions matched, in a separate coordinator write. If the write
 * fails, the group's next heartbeat repeats the matching.
 */
function storeLater(shard: GroupShard, groupId: string, resolved: Resolved): void {
  const build = (draft: GroupDraft): void => {
    if (shard.consumerGroup(groupId) === undefined) return
    store(draft, resolved)
    draft.updateGroupEpoch()
  }
  shard.context.submit<void>({
    name: 'resolveRegexes',
    decide: (_shard, nowMs) => draftWrite<void>(shard, groupId, nowMs, build, () => undefined),
    errorResponse: () => undefined,
  })
}
