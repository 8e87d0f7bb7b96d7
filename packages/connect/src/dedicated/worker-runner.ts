import { type Logger, messageOf, type Timer } from '@samsa/base'
import type { Admin } from '@samsa/client'
import { ClientPropertyError } from '@samsa/client/properties'
import { readSettings, type ServiceContext, SettingsError } from '@samsa/service'
import type { Properties } from '../api/index.ts'
import { isExactlyOnceEnabled } from '../common/index.ts'
import { Herder, type HerderOptions } from '../herder/herder.ts'
import { validate } from '../rest/plugin-endpoints.ts'
import { passedPrefixes, workerKeys } from '../settings/keys.table.ts'
import { configEntries, isSameConfig } from '../storage/config-state.ts'
import { CONNECTOR } from '../storage/job.ts'

/** A distributed worker that exists for one flow of MirrorMaker. */
export interface DedicatedWorker {
  readonly source: string
  readonly target: string
  /** Whether the worker's flow mirrors topics. If not, it only emits heartbeats, and does not count for readiness. */
  readonly isEnabled: boolean
  readonly properties: Properties
  /** The configs of the worker's connectors, each with a `name`. */
  readonly connectors: readonly Properties[]
  /**
   * Returns an error message if the Kafka cluster has too few brokers for the configured replication factors. Called
   * only while the worker's config topic does not exist yet.
   */
  findSizeProblem(brokersCount: number): string | undefined
}

export interface RunnerOptions extends Pick<HerderOptions, 'createHost' | 'fetchHttps' | 'send'> {
  /** The URL at which other workers reach this one. Undefined if the process has no internal REST server. */
  readonly url: string | undefined
  readonly hostName: string
  /** Called each time that the worker fails to start. The start is retried until the worker is stopped. */
  onFailed(error: Error): void
}

/** The placeholder URL that a worker of Apache's MirrorMaker advertises if it has no REST server. */
const NO_URL = 'NOTUSED'
const RESTART_MS = 10_000
const RETRY_MS = 1000

/** Runs one dedicated worker, and stores its connectors' configs whenever it becomes the leader. */
export class WorkerRunner {
  readonly name: string
  readonly worker: DedicatedWorker
  herder: Herder
  hasFailed = false
  readonly #context: ServiceContext
  readonly #options: RunnerOptions
  #configured: Promise<void> = Promise.resolve()
  #wasLeader = false
  #hasWarned = false
  #restartTimer: Timer | undefined
  #retryTimer: Timer | undefined
  #isStopped = false

  /** Creates a MirrorMaker flow's worker without connecting to Kafka. Rejects with `SettingsError`. */
  static async create(
    shared: ServiceContext,
    worker: DedicatedWorker,
    options: RunnerOptions,
  ): Promise<WorkerRunner> {
    try {
      return new WorkerRunner(await createContext(shared, worker), worker, options)
    } catch (error) {
      if (!(error instanceof SettingsError || error instanceof ClientPropertyError)) throw error
      const isShared = /^(config\.providers|(config|offset|status)\.storage)/.test(error.key)
      throw new SettingsError(
        isShared ? error.key : `${worker.target}.${error.key}`,
        error.problem,
        { cause: error },
      )
    }
  }

  private constructor(context: ServiceContext, worker: DedicatedWorker, options: RunnerOptions) {
    this.name = nameOf(worker)
    this.worker = worker
    this.#context = context
    this.#options = options
    this.herder = this.#createHerder()
  }

  /** Returns the problems of the connectors' configs, as sentences. */
  async validate(): Promise<readonly string[]> {
    const results = await Promise.all(
      this.worker.connectors.map((config) => validate(this.herder.worker, config)),
    )
    const messages = results.flatMap(({ problems }) =>
      problems.map(({ message }) => message.replace(/\.?$/, '.')),
    )
    return [...new Set(messages)]
  }

  start(): void {
    void this.#run()
  }

  stop(): Promise<void> {
    this.#isStopped = true
    this.#restartTimer?.cancel()
    this.#retryTimer?.cancel()
    return this.herder.stop()
  }

  async #run(): Promise<void> {
    try {
      await this.herder.start()
      this.hasFailed = false
    } catch (cause) {
      await this.herder.stop()
      if (this.#isStopped) return
      this.hasFailed = true
      this.#restartTimer = this.#context.doors.clock.setTimer(RESTART_MS, () => {
        this.herder = this.#createHerder()
        this.start()
      })
      const message = `${this.name} cannot start on cluster ${this.worker.target}: ${messageOf(cause)}`
      this.#options.onFailed(new Error(message, { cause }))
    }
  }

  #createHerder(): Herder {
    const { createHost, fetchHttps, hostName, send, url } = this.#options
    const { properties, source, target } = this.worker
    const { random } = this.#context.doors
    return new Herder({
      context: this.#context,
      createHost,
      fetchHttps,
      files: undefined,
      hasLogin: url !== undefined,
      url: url ?? NO_URL,
      send: (leaderUrl, call) =>
        leaderUrl === NO_URL
          ? Promise.reject(
              new Error(
                'the leader has no REST server. Set dedicated.mode.enable.internal.rest=true on all nodes.',
              ),
            )
          : send(leaderUrl, { ...call, path: `/${source}/${target}${call.path}` }),
      dedicated: {
        workerId:
          url === undefined
            ? `${hostName}/${this.name}/${random.uuid()}`
            : url.replace(/^\w+:\/\//, '') + this.name,
        // Without a REST server, other workers cannot ask the leader to store task configs or to fence zombie tasks.
        // Connectors need the former and exactly-once tasks the latter, so both run on the leader itself.
        isPinned: ({ task }) =>
          url === undefined && (task === CONNECTOR || isExactlyOnceEnabled(properties)),
        checkCluster: (admin) => this.#checkCluster(admin),
        onGroupChange: () => this.#onGroupChange(),
        beforeJob: () => this.#configured,
      },
    })
  }

  /**
   * Checks that the cluster has enough brokers for the configured replication factors. The check is skipped once the
   * config topic exists, so that a broker that is temporarily down does not prevent a worker's restart.
   */
  async #checkCluster(admin: Admin): Promise<void> {
    const topic = this.#context.settings.text('config.storage.topic')!
    if ((await admin.describeTopics([topic])).get(topic)?.ok === true) return
    const problem = this.worker.findSizeProblem((await admin.describeCluster()).brokers.length)
    if (problem !== undefined) throw new Error(problem)
  }

  #onGroupChange(): void {
    const { config, group } = this.herder.worker
    if (group.isLeader && !this.#wasLeader) this.#configured = this.#configure()
    this.#wasLeader = group.isLeader
    if (group.isLeader || group.leaderUrl === undefined || this.#hasWarned) return
    const keys = this.worker.connectors.flatMap((wanted) =>
      findDifferences(wanted, config.connectors.get(wanted['name']!)?.config ?? wanted),
    )
    if (keys.length === 0) return
    this.#hasWarned = true
    this.#context.logger.log(
      'warn',
      `Another mirror leads ${this.name} with other values of ${[...new Set(keys)].join(', ')}. Its values apply until it stops, also in this process. To run both, give the source another alias in one of them.`,
    )
  }

  async #configure(): Promise<void> {
    const { leader, worker } = this.herder
    const { doors, logger } = this.#context
    const decide = (): ReturnType<typeof configEntries.tasks> =>
      this.worker.connectors.flatMap((config) => {
        const name = config['name']!
        const stored = worker.config.connectors.get(name)
        if (isSameConfig(config, stored?.config)) return []
        // Clear a changed connector's stored task configs, because they may mirror topics that its new config excludes.
        return [
          configEntries.connector(name, config),
          ...(stored?.tasks.length ? configEntries.tasks(name, []) : []),
        ]
      })
    while (worker.group.isLeader && !this.#isStopped) {
      try {
        return await leader.change(decide)
      } catch (error) {
        if (!worker.group.isLeader || this.#isStopped) return
        logger.log('warn', `Cannot store the connectors' configs: ${messageOf(error)}`)
        await new Promise<void>(
          (resolve) => void (this.#retryTimer = doors.clock.setTimer(RETRY_MS, resolve)),
        )
      }
    }
  }
}

const nameOf = ({ source, target }: DedicatedWorker): string => `${source}->${target}`

function findDifferences(one: Properties, other: Properties): string[] {
  return Object.keys({ ...one, ...other }).filter((key) => one[key] !== other[key])
}

async function createContext(
  shared: ServiceContext,
  worker: DedicatedWorker,
): Promise<ServiceContext> {
  const { environment, readFile } = shared.settings.secrets
  const properties = Object.entries(worker.properties).map(([key, value]) => ({
    key,
    value,
    source: worker.target,
  }))
  const settings = readSettings(
    { name: 'mirror-worker', keys: workerKeys, passedPrefixes },
    { environment, properties, readFile },
  )
  const { clientProperties: given } = settings
  const kafka = await shared.readClientOptions({ admin: given, producer: given, consumer: given })
  const logger: Logger = shared.logger.child({ flow: nameOf(worker) })
  return { ...shared, kafka, logger, settings }
}
