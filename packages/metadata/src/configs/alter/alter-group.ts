import { failure, success, type Result } from '@samsa/base'
import {
  brokerValue,
  type ConfigLayers,
  groupKeys,
  inheritedValue,
  ownConfigs,
  parseValue,
  resourceType,
} from '@samsa/config'
import type { MetadataImage } from '../../image/image.ts'
import type { ApiError } from '../../controller/api-error.ts'
import { STREAMS_ASSIGNOR, STREAMS_ASSIGNOR_KEY } from '../streams-assignor.ts'
import {
  applyChanges,
  changedValues,
  noLists,
  type ConfigAlteration,
  type NewConfigValues,
} from './operations.ts'
import { invalidConfig, invalidRequest } from './errors.ts'

/** The broker configs that limit the value of a group config. */
interface GroupBound {
  readonly name: string
  /** Names of the broker configs that give the group config's minimum and maximum. */
  readonly min: string | null
  readonly max: string | null
}

const bound = (name: string, min: string | null, max: string | null): GroupBound => ({
  name,
  min,
  max,
})

/**
 * Derives the names of the broker configs that limit a group config. For example, `consumer.heartbeat.interval.ms`
 * is limited by `group.consumer.min.heartbeat.interval.ms` and its `max` counterpart.
 */
const between = (type: string, setting: string): GroupBound =>
  bound(`${type}.${setting}`, `group.${type}.min.${setting}`, `group.${type}.max.${setting}`)

/** Limits on group configs, in the order in which Kafka checks them. */
const groupBounds: readonly GroupBound[] = [
  between('consumer', 'heartbeat.interval.ms'),
  between('consumer', 'session.timeout.ms'),
  between('consumer', 'assignment.interval.ms'),
  between('share', 'heartbeat.interval.ms'),
  between('share', 'session.timeout.ms'),
  between('share', 'record.lock.duration.ms'),
  between('share', 'delivery.count.limit'),
  between('share', 'partition.max.record.locks'),
  between('share', 'assignment.interval.ms'),
  between('streams', 'heartbeat.interval.ms'),
  between('streams', 'session.timeout.ms'),
  bound('streams.num.standby.replicas', null, 'group.streams.max.standby.replicas'),
  between('streams', 'assignment.interval.ms'),
  bound('streams.task.offset.interval.ms', 'group.streams.min.task.offset.interval.ms', null),
  bound('streams.num.warmup.replicas', null, 'group.streams.max.warmup.replicas'),
]

/** Group types whose session timeout must be greater than their heartbeat interval. */
const heartbeatingTypes: readonly string[] = ['consumer', 'share', 'streams']

type Numbers = ReadonlyMap<string, number>

function checkBounds(
  numbers: Numbers,
  own: ReadonlyMap<string, string>,
  layers: ConfigLayers,
): string | undefined {
  const limitOf = (key: string | null): number | undefined =>
    key === null ? undefined : brokerValue(layers, key)?.number
  for (const { name, ...keys } of groupBounds) {
    if (!own.has(name)) continue
    const [value, min, max] = [numbers.get(name) ?? 0, limitOf(keys.min), limitOf(keys.max)]
    if (value >= (min ?? value) && value <= (max ?? value)) continue
    if (min === undefined) return `${name} must be less than or equal to ${max}`
    if (max === undefined) return `${name} must be greater than or equal to ${min}`
    return `${name} must be in the range ${min} to ${max} inclusive.`
  }
  return undefined
}

/** Checks the unparsed value, because parsing a list drops its duplicates. */
function checkRackTags(own: ReadonlyMap<string, string>): string | undefined {
  const key = 'streams.rack.aware.assignment.tags'
  const tags = (own.get(key) ?? '').split(',').map((tag) => tag.trim())
  return new Set(tags).size === tags.length
    ? undefined
    : `${key} must not contain duplicate tag keys.`
}

function checkStreamsAssignor(own: ReadonlyMap<string, string>): string | undefined {
  const name = own.get(STREAMS_ASSIGNOR_KEY)?.trim() ?? STREAMS_ASSIGNOR
  if (name === STREAMS_ASSIGNOR) return undefined
  return `${STREAMS_ASSIGNOR_KEY} '${name}' is not a registered task assignor. Registered assignors are: [${STREAMS_ASSIGNOR}].`
}

function checkDeadLetterTopic(own: ReadonlyMap<string, string>): string | undefined {
  const key = 'errors.deadletterqueue.topic.name'
  if (own.get(key)?.trim().startsWith('__') !== true) return undefined
  return `${key}: DLQ topic name must not start with '__'`
}

function checkSessionTimeouts(numbers: Numbers): string | undefined {
  for (const type of heartbeatingTypes) {
    const [session, heartbeat] = [`${type}.session.timeout.ms`, `${type}.heartbeat.interval.ms`]
    if ((numbers.get(session) ?? 0) <= (numbers.get(heartbeat) ?? 0)) {
      return `${session} must be greater than ${heartbeat}`
    }
  }
  return undefined
}

/** Validates a group's config overrides. Returns Kafka's error message, or undefined if they are valid. */
function validateGroupConfigs(
  own: ReadonlyMap<string, string>,
  layers: ConfigLayers,
): string | undefined {
  const unknown = [...own.keys()].find((name) => !groupKeys.has(name))
  if (unknown !== undefined) return `Unknown group config name: ${unknown}`
  const numbers = new Map<string, number>()
  for (const [name, key] of groupKeys) {
    const text = own.get(name)
    const parsed = text === undefined ? undefined : parseValue(key, text)
    if (parsed?.ok === false) return parsed.failure
    const value = parsed?.value ?? inheritedValue(layers, key)
    if (value !== null) numbers.set(name, value.number)
  }
  return (
    checkRackTags(own) ??
    checkBounds(numbers, own, layers) ??
    checkStreamsAssignor(own) ??
    checkSessionTimeouts(numbers) ??
    checkDeadLetterTopic(own)
  )
}

/** Computes the new configs of a group, which need not exist. Returns only the values that change. */
export function alterGroup(
  image: MetadataImage,
  layers: ConfigLayers,
  group: string,
  alteration: ConfigAlteration,
): Result<NewConfigValues, ApiError> {
  const current = ownConfigs(image.configs, resourceType.group, group)
  const altered = alteration(current, noLists)
  if (!altered.ok) return altered
  if (group === '') return failure(invalidRequest('Default group resources are not allowed.'))
  const problem = validateGroupConfigs(applyChanges(current, altered.value), layers)
  if (problem !== undefined) return failure(invalidConfig(problem))
  return success(changedValues(current, altered.value))
}
