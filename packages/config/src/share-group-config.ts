import { type ConfigValue, parseResetDurationMs, parseValue } from '@samsa/base/settings'
import { groupKeys } from './keys/key-tables.ts'
import { resourceType, type StoredConfigs } from './layers/config-source.ts'
import type { NodeConfig } from './node-config.ts'

/** The effective configs of one share group. */
export interface ShareGroupConfig {
  readonly assignmentIntervalMs: number
  readonly heartbeatIntervalMs: number
  readonly sessionTimeoutMs: number
  readonly deliveryCountLimit: number
  readonly recordLockDurationMs: number
  /** `share.partition.max.record.locks` */
  readonly recordLocksMax: number
  /** Whether acknowledged and archived records do not count against `recordLocksMax`. */
  readonly skipsFinishedRecords: boolean
  /** How long a new partition leader keeps records for the members that may hold them. */
  readonly leaderGraceMs: number
  /** `share.auto.offset.reset`. A number is the duration of `by_duration:`, in milliseconds. */
  readonly offsetReset: 'earliest' | 'latest' | number
  readonly isReadCommitted: boolean
  readonly isRenewEnabled: boolean
  /** `errors.deadletterqueue.topic.name`; '' if the group has no dead-letter queue. */
  readonly deadLetterTopic: string
  /** Whether dead letters have the original record's key and value. */
  readonly copiesDeadLetters: boolean
}

/** For each bounded group config, the broker configs that give its default, its minimum and its maximum. */
const brokerKeys = {
  'share.assignment.interval.ms': {
    key: 'group.share.assignment.interval.ms',
    min: 'group.share.min.assignment.interval.ms',
    max: 'group.share.max.assignment.interval.ms',
  },
  'share.heartbeat.interval.ms': {
    key: 'group.share.heartbeat.interval.ms',
    min: 'group.share.min.heartbeat.interval.ms',
    max: 'group.share.max.heartbeat.interval.ms',
  },
  'share.session.timeout.ms': {
    key: 'group.share.session.timeout.ms',
    min: 'group.share.min.session.timeout.ms',
    max: 'group.share.max.session.timeout.ms',
  },
  'share.delivery.count.limit': {
    key: 'group.share.delivery.count.limit',
    min: 'group.share.min.delivery.count.limit',
    max: 'group.share.max.delivery.count.limit',
  },
  'share.record.lock.duration.ms': {
    key: 'group.share.record.lock.duration.ms',
    min: 'group.share.min.record.lock.duration.ms',
    max: 'group.share.max.record.lock.duration.ms',
  },
  'share.partition.max.record.locks': {
    key: 'group.share.partition.max.record.locks',
    min: 'group.share.min.partition.max.record.locks',
    max: 'group.share.max.partition.max.record.locks',
  },
} as const

/**
 * Computes a share group's configs from its overrides and the broker's defaults. An override is clamped to the
 * broker's minimum and maximum, which may have changed since it was set. The call parses text, so request paths keep
 * the result until the metadata changes.
 */
export function shareGroupConfig(
  stored: StoredConfigs,
  config: NodeConfig,
  groupId: string,
): ShareGroupConfig {
  const overrides = stored.of(resourceType.group, groupId)
  const own = (name: string): ConfigValue | undefined => {
    const [key, text] = [groupKeys.get(name), overrides.get(name)]
    const parsed = key === undefined || text === undefined ? undefined : parseValue(key, text)
    return parsed?.ok === true ? parsed.value : undefined
  }
  const bounded = (name: keyof typeof brokerKeys): number => {
    const { key, min, max } = brokerKeys[name]
    const value = own(name)?.number
    if (value === undefined) return config.number(key)
    return Math.min(Math.max(value, config.number(min)), config.number(max))
  }
  const reset = own('share.auto.offset.reset')?.text ?? 'latest'
  return {
    assignmentIntervalMs: bounded('share.assignment.interval.ms'),
    heartbeatIntervalMs: bounded('share.heartbeat.interval.ms'),
    sessionTimeoutMs: bounded('share.session.timeout.ms'),
    deliveryCountLimit: bounded('share.delivery.count.limit'),
    recordLockDurationMs: bounded('share.record.lock.duration.ms'),
    recordLocksMax: bounded('share.partition.max.record.locks'),
    skipsFinishedRecords: own('samsa.share.skip.finished.records')?.flag ?? false,
    leaderGraceMs: own('samsa.share.leader.grace.ms')?.number ?? 0,
    offsetReset: reset === 'earliest' ? reset : (parseResetDurationMs(reset) ?? 'latest'),
    isReadCommitted: own('share.isolation.level')?.text === 'read_committed',
    isRenewEnabled: own('share.renew.acknowledge.enable')?.flag ?? true,
    deadLetterTopic: own('errors.deadletterqueue.topic.name')?.text ?? '',
    copiesDeadLetters: own('errors.deadletterqueue.copy.record.enable')?.flag ?? false,
  }
}
