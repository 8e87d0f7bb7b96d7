/** The broker configs that limit the value of a group config. */
interface GroupBound {
  readonly name: string
  /** Names of the broker configs that hold the limits. */
  readonly min: string | null
  readonly max: string
  /**
   * If true, checked only when the group overrides the config, because the broker's own value can change
   * dynamically.
   */
  readonly isOptional: boolean
}

const bound = (name: string, min: string | null, max: string): GroupBound => ({
  name,
  min,
  max,
  isOptional: name.endsWith('.assignment.interval.ms'),
})

/**
 * Derives the limit names: `consumer` and `heartbeat.interval.ms` give `group.consumer.min.heartbeat.interval.ms`
 * and its `max` counterpart.
 */
const between = (type: string, setting: string): GroupBound =>
  bound(`${type}.${setting}`, `group.${type}.min.${setting}`, `group.${type}.max.${setting}`)

/** Limits on group configs, in the order in which Kafka checks them. */
export const groupBounds: readonly GroupBound[] = [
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
]

/** Group types whose session timeout must be greater than their heartbeat interval. */
export const heartbeatingTypes: readonly string[] = ['consumer', 'share', 'streams']
