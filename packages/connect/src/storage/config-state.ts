/** The records of Apache's config topic, and the state that they add up to. */
import { isObject, tryParseObject } from '@samsa/base'
import type { Properties } from '../api/index.ts'
import { entryOf, type LogEntry } from './log.ts'

export type TargetState = 'STARTED' | 'PAUSED' | 'STOPPED'

export interface StoredConnector {
  readonly config: Properties
  readonly tasks: readonly Properties[]
  /**
   * The connector's config as it was when its task configs were last committed to the config topic. Tasks run with this
   * version, even if the connector's config has changed since.
   */
  readonly appliedConfig: Properties | undefined
  /** Identifies a set of task configs by the offset after their commit record in the config topic. */
  readonly generation: number
  /** Whether the producers of earlier task generations may still be able to write (KIP-618). */
  readonly needsFencing: boolean
}

export interface SessionKey {
  /** The key that signs requests between workers, in Base64. */
  readonly key: string
  readonly algorithm: string
  readonly createdMs: number
}

export interface RestartRequest {
  readonly connector: string
  readonly includesTasks: boolean
  readonly isOnlyFailed: boolean
}

/** A config topic record that requests a restart or a log level, or that cannot be parsed. */
export type ConfigEvent =
  | { readonly kind: 'restart'; readonly request: RestartRequest }
  | { readonly kind: 'logLevel'; readonly logger: string; readonly level: string }
  | { readonly kind: 'invalid' }

export const configEntries = {
  connector: (name: string, properties: Properties): LogEntry =>
    entryOf(`connector-${name}`, { properties }),
  removal: (name: string): LogEntry[] => [
    entryOf(`connector-${name}`, null),
    entryOf(`target-state-${name}`, null),
  ],
  // STOPPED is stored as PAUSED in `state`, because workers before Kafka 3.5 know neither it nor `state.v2`.
  targetState: (name: string, state: TargetState): LogEntry =>
    entryOf(`target-state-${name}`, {
      state: state === 'STOPPED' ? 'PAUSED' : state,
      'state.v2': state,
    }),
  tasks: (name: string, tasks: readonly Properties[]): LogEntry[] => [
    ...tasks.map((properties, task) => entryOf(`task-${name}-${task}`, { properties })),
    entryOf(`commit-${name}`, { tasks: tasks.length }),
  ],
  taskCount: (name: string, count: number): LogEntry =>
    entryOf(`tasks-fencing-${name}`, { 'task-count': count }),
  restart: ({ connector, includesTasks, isOnlyFailed }: RestartRequest): LogEntry =>
    entryOf(`restart-connector-${connector}`, {
      'include-tasks': includesTasks,
      'only-failed': isOnlyFailed,
    }),
  sessionKey: ({ algorithm, createdMs, key }: SessionKey): LogEntry =>
    entryOf('session-key', { key, algorithm, 'creation-timestamp': createdMs }),
  logLevel: (logger: string, level: string): LogEntry =>
    entryOf(`logger-cluster-${logger}`, { level }),
}

const KEY =
  /^(connector-|target-state-|task-|commit-|tasks-fencing-|restart-connector-|logger-cluster-|session-key$)(.*)$/s
const INVALID: ConfigEvent = { kind: 'invalid' }

export class ConfigState {
  readonly connectors: Map<string, StoredConnector> = new Map()
  /** For each connector, how many tasks may have a producer to fence. Kept after deletion, as zombies may remain. */
  readonly taskCounts: Map<string, number> = new Map()
  sessionKey: SessionKey | undefined
  /** The offset after the last record that was read from the config topic. */
  offset = -1
  /** The offset after the last config topic record that changed which connectors and tasks exist. */
  jobsOffset = -1
  readonly #targetStates = new Map<string, TargetState>()
  readonly #uncommitted = new Map<string, Map<number, Properties>>()

  targetStateOf(name: string): TargetState {
    return this.#targetStates.get(name) ?? 'STARTED'
  }

  replay({ key, value: text }: LogEntry, offset: number): ConfigEvent | undefined {
    this.offset = offset + 1
    const [, prefix, name = ''] = KEY.exec(key) ?? []
    if (text === null) {
      if (prefix === 'connector-') this.#remove(name)
      if (prefix === 'target-state-') this.#targetStates.delete(name)
      return undefined
    }
    const value = tryParseObject(text)
    if (value === undefined || prefix === undefined) return INVALID
    if (prefix === 'logger-cluster-')
      return { kind: 'logLevel', logger: name, level: String(value['level']) }
    if (prefix !== 'restart-connector-')
      return this.#apply(prefix, name, value) ? undefined : INVALID
    const [includesTasks, isOnlyFailed] = [
      value['include-tasks'] === true,
      value['only-failed'] === true,
    ]
    return { kind: 'restart', request: { connector: name, includesTasks, isOnlyFailed } }
  }

  /** Applies a record of the config topic to the in-memory state. Returns false if the record is invalid. */
  #apply(prefix: string, name: string, value: Readonly<Record<string, unknown>>): boolean {
    switch (prefix) {
      case 'connector-':
        return this.#putConnector(name, propertiesOf(value['properties']))
      case 'task-':
        return this.#putTask(name, propertiesOf(value['properties']))
      case 'commit-':
        return this.#commit(name, value['tasks'])
      case 'target-state-': {
        const state = value['state.v2'] ?? value['state']
        if (state !== 'STARTED' && state !== 'PAUSED' && state !== 'STOPPED') return false
        this.#targetStates.set(name, state)
        return true
      }
      case 'tasks-fencing-': {
        const [count, connector] = [value['task-count'], this.connectors.get(name)]
        if (typeof count !== 'number') return false
        this.taskCounts.set(name, count)
        if (connector !== undefined)
          this.connectors.set(name, { ...connector, needsFencing: false })
        return true
      }
      default: {
        const { algorithm, key, 'creation-timestamp': createdMs } = value
        if (typeof key !== 'string' || typeof algorithm !== 'string') return false
        this.sessionKey = { key, algorithm, createdMs: Number(createdMs) || 0 }
        return true
      }
    }
  }

  #putConnector(name: string, config: Properties | undefined): boolean {
    if (config === undefined) return false
    const old = this.connectors.get(name)
    if (old === undefined) this.jobsOffset = this.offset
    const empty = { tasks: [], appliedConfig: undefined, generation: -1, needsFencing: false }
    this.connectors.set(name, { ...(old ?? empty), config })
    return true
  }

  #putTask(id: string, config: Properties | undefined): boolean {
    const [, name, task] = /^(.*)-(\d+)$/s.exec(id) ?? []
    if (name === undefined || config === undefined) return false
    const tasks = this.#uncommitted.get(name) ?? new Map<number, Properties>()
    this.#uncommitted.set(name, tasks.set(Number(task), config))
    return true
  }

  #commit(name: string, count: unknown): boolean {
    if (typeof count !== 'number') return false
    const written = this.#uncommitted.get(name) ?? new Map<number, Properties>()
    this.#uncommitted.delete(name)
    const old = this.connectors.get(name)
    // Compaction of the config topic can leave a `commit-NAME` record with no connector config before it, or with some
    // task configs missing. The connector then has no tasks until it generates their configs again.
    if (old === undefined) return true
    const found = Array.from({ length: Math.min(count, written.size) }, (_, task) =>
      written.get(task),
    ).filter((task) => task !== undefined)
    const tasks = found.length === count ? found : []
    if (tasks.length !== old.tasks.length) this.jobsOffset = this.offset
    const { config } = old
    this.connectors.set(name, {
      config,
      tasks,
      appliedConfig: config,
      generation: this.offset,
      needsFencing: true,
    })
    return true
  }

  #remove(name: string): void {
    this.#uncommitted.delete(name)
    if (this.connectors.delete(name)) this.jobsOffset = this.offset
  }
}

/** Converts a JSON object to a config, without its nulls. Returns undefined if it is not a flat object. */
export function propertiesOf(value: unknown): Properties | undefined {
  if (!isObject(value)) return undefined
  const entries = Object.entries(value).filter(([, each]) => each !== null)
  if (entries.some(([, each]) => typeof each === 'object')) return undefined
  return Object.fromEntries(entries.map(([key, each]) => [key, String(each)]))
}

export function isSameConfig(one: Properties, other: Properties | undefined): boolean {
  const keys = Object.keys(one)
  return (
    other !== undefined &&
    keys.length === Object.keys(other).length &&
    keys.every((key) => one[key] === other[key])
  )
}
