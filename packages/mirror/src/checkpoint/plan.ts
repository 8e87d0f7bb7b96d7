import { sleep } from '@samsa/base'
import type { Admin } from '@samsa/client'
import {
  builtInContextOf,
  type ConfigOf,
  type ConnectorContext,
  type TaskPlan,
} from '@samsa/connect/api'
import { compileFilter, compileTopicFilter, type NameFilter } from '../flow/filters.ts'
import { type Flow, readFlow } from '../flow/flow.ts'
import { ensureInternalTopic, OFFSET_MAP_CONFIGS } from '../flow/internal-topics.ts'
import { Problems, retryMsOf } from '../flow/problems.ts'
import { intervalMsOf, openAdmin } from '../flow/waiting.ts'
import { listConsumerGroups } from '../offsets/cluster-view.ts'
import type { checkpointKeys } from './keys.table.ts'

export type CheckpointConfig = ConfigOf<typeof checkpointKeys>

const REPLICATION_KEY = 'checkpoints.topic.replication.factor'

/** Builds the filter of `groups` and `groups.exclude`. Throws `ConfigError` for an invalid pattern. */
export function compileGroupFilter(config: CheckpointConfig): NameFilter {
  return compileFilter('groups', config.groups, config['groups.exclude'])
}

/** Yields new task configs whenever the set of groups that consume the mirrored topics changes. */
export async function* planCheckpoints(
  context: ConnectorContext<CheckpointConfig>,
  tasksMax: number,
): AsyncGenerator<TaskPlan> {
  const { config, properties, signal } = context
  if (!config.enabled || intervalMsOf(config, 'emit.checkpoints') === Infinity) return yield []
  const flow = await readFlow(config, properties, builtInContextOf(context))
  const [isWantedTopic, isWantedGroup] = [compileTopicFilter(config), compileGroupFilter(config)]
  const [source, target] = [openAdmin(flow.source, signal), openAdmin(flow.target, signal)]
  const problems = new Problems(context)
  const refreshMs = intervalMsOf(config, 'refresh.groups')
  let groups: readonly string[] = []
  const refresh = async (): Promise<string[]> => {
    const uncreated = await createTopics(target, flow, config)
    const listed = [...(await listConsumerGroups(source)).keys()].filter(isWantedGroup)
    const outcomes = [...(await source.listGroupOffsets(listed))]
    const known = new Set(groups)
    groups = outcomes
      .filter(([id, it]) =>
        it.ok ? it.value.some(({ topic }) => isWantedTopic(topic)) : known.has(id),
      )
      .map(([id]) => id)
    const unread = outcomes.flatMap(([id, it]) =>
      it.ok ? [] : [`cannot read group ${id} on ${flow.source.alias}: ${it.failure.message}`],
    )
    return [...uncreated, ...unread]
  }
  let planText: string | undefined
  try {
    for (let attemptsCount = 0; !signal.aborted;) {
      const result = await problems.attempt(`find the groups of ${flow.source.alias}`, refresh)
      const plan = assignGroups(groups, tasksMax)
      // If listing the groups failed, as during an outage, the checkpoint tasks keep their assigned groups.
      if (result !== 'failed' && JSON.stringify(plan) !== planText) {
        planText = JSON.stringify(plan)
        yield plan
      }
      if (result === 'done' && refreshMs === Infinity) return
      if (result === 'done') attemptsCount = 0
      const retryMs = result === 'done' ? Infinity : retryMsOf(result, attemptsCount++)
      await sleep(flow.source.clients.admin.clock, Math.min(refreshMs, retryMs), signal)
    }
  } finally {
    source.close()
    target.close()
  }
}

/** Creates the checkpoint connector's internal topics. Resolves with a message for each one that is rejected. */
async function createTopics(admin: Admin, flow: Flow, config: CheckpointConfig): Promise<string[]> {
  const { policy, source, target } = flow
  const common = {
    alias: target.alias,
    replicationFactor: config[REPLICATION_KEY],
    replicationKey: REPLICATION_KEY,
  }
  const problems = [
    await ensureInternalTopic(admin, { ...common, name: policy.checkpointsTopic(source.alias) }),
  ]
  // Syncing group offsets needs the internal topic that maps source offsets to target offsets. A flow that is only for
  // failback has no source connector to create that topic.
  if (intervalMsOf(config, 'sync.group.offsets') < Infinity) {
    const map = { name: policy.offsetMapTopic(source.alias), configs: OFFSET_MAP_CONFIGS }
    problems.push(await ensureInternalTopic(admin, { ...common, ...map }))
  }
  return problems.filter((problem) => problem !== undefined)
}

export function assignGroups(groups: readonly string[], tasksMax: number): TaskPlan {
  const tasksCount = Math.min(tasksMax, groups.length)
  const sorted = groups.toSorted()
  return Array.from({ length: tasksCount }, (_, task) => {
    const own = sorted.filter((_group, at) => at % tasksCount === task)
    // A group ID with a comma, a `$` or surrounding spaces is URL-encoded in the task config, because Connect splits a
    // list config at commas, trims its items, and treats `${…}` as a config provider variable.
    const isPlain = (group: string): boolean => /^[^,$]+$/.test(group) && group === group.trim()
    const encoded = own.filter((group) => !isPlain(group)).map((it) => `=${encodeURIComponent(it)}`)
    return {
      'task.assigned.groups': own.filter(isPlain).join(','),
      ...(encoded.length > 0 && { 'samsa.task.assigned.groups': encoded.join(',') }),
      'task.index': String(task),
    }
  })
}

export function assignedGroupsOf(
  config: Pick<CheckpointConfig, 'task.assigned.groups' | 'samsa.task.assigned.groups'>,
): readonly string[] {
  // Each encoded group ID starts with `=`, so that an empty ID is not dropped from the list config.
  const encoded = config['samsa.task.assigned.groups'].map((it) => decodeURIComponent(it.slice(1)))
  return [...config['task.assigned.groups'], ...encoded]
}
