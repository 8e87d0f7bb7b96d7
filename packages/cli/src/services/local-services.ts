import { BrokerError, type Clock, type Logger, SerialQueue } from '@samsa/base'
import type { ServiceAddress, SettingsSources } from '@samsa/service'
import { type ServiceThread, startServiceThread } from './service-thread.ts'
import { type LocalServiceName, services } from '../services.table.ts'

const HOST = 'localhost'

/** The key under which a service gets the URL of the registry that runs beside it. */
const registryUrlKeys: Readonly<Partial<Record<LocalServiceName, string>>> = {
  bridge: 'schema.registry.url',
  connect: 'samsa.schema.registry.url',
  console: 'schema.registry.url',
}

export interface LocalServicesOptions {
  /** The services to run, each with the user's settings. */
  readonly sources: ReadonlyMap<LocalServiceName, Omit<SettingsSources, 'defaults' | 'readFile'>>
  /** The services that get their usual ports unless those are in use. The others get free ports. */
  readonly onUsualPorts: readonly LocalServiceName[]
  readonly clock: Clock
  readonly logger: Logger
}

/**
 * The services of `samsa dev` or `startKafka`, on the loopback interface. They keep their ports across restarts,
 * except a usual port that another program has taken.
 */
export class LocalServices {
  readonly #options: LocalServicesOptions
  readonly #threads = new Map<LocalServiceName, ServiceThread>()
  readonly #addresses = new Map<LocalServiceName, readonly ServiceAddress[]>()
  /** Runs starts and stops one at a time, so that a stop also ends a thread that is still starting. */
  readonly #changes = new SerialQueue()

  constructor(options: LocalServicesOptions) {
    this.#options = options
  }

  /** Returns the addresses that a service has or last had; none if it was never started. */
  addressesOf(name: LocalServiceName): readonly ServiceAddress[] {
    return this.#addresses.get(name) ?? []
  }

  /** Starts the services that are not running, with the given Java client properties: all of them, or none. */
  start(client: Readonly<Record<string, string>>): Promise<void> {
    return this.#changes.run(async () => {
      const names = [...this.#options.sources.keys()].filter((name) => !this.#threads.has(name))
      for (const stage of groupByStartOrder(names)) {
        const results = await Promise.allSettled(stage.map((name) => this.#startOne(name, client)))
        const failed = results.find((result) => result.status === 'rejected')
        if (failed === undefined) continue
        await this.#stopAll()
        throw failed.reason
      }
    })
  }

  stop(): Promise<void> {
    return this.#changes.run(() => this.#stopAll())
  }

  async #startOne(name: LocalServiceName, client: Readonly<Record<string, string>>): Promise<void> {
    const { clock, logger, sources, onUsualPorts } = this.#options
    const { local } = services[name]
    const login = (local.clientPrefixes ?? ['kafka.']).flatMap((prefix) =>
      Object.entries(client).map(([key, value]) => [prefix + key, value] as const),
    )
    const defaults: Record<string, string> = { ...local.defaults, ...Object.fromEntries(login) }
    const [registry] = this.addressesOf('registry')
    const registryKey = registryUrlKeys[name]
    if (registry !== undefined && registryKey !== undefined) defaults[registryKey] = registry.url
    const [connect] = this.addressesOf('connect')
    if (connect !== undefined && name === 'console') defaults['connect.url'] = connect.url
    const fallbacks: Record<string, string> = {}
    for (const { hostKey, name: listener, portKey, urlPrefix = '', usualPort } of local.listeners) {
      const textOf = (port: number): string =>
        hostKey === undefined ? `${urlPrefix}${HOST}:${port}` : `${port}`
      const last = this.addressesOf(name).find((address) => address.name === listener)
      const isUsual = onUsualPorts.includes(name) && !this.#isTakenByOther(name, usualPort)
      defaults[portKey] = textOf(last?.port ?? (isUsual ? usualPort : 0))
      if (hostKey !== undefined) defaults[hostKey] = HOST
      if (last === undefined || last.port === usualPort) fallbacks[portKey] = textOf(0)
    }
    try {
      const options = { name, sources: { ...sources.get(name), defaults }, fallbacks }
      const thread = await startServiceThread({ ...options, clock, logger })
      this.#threads.set(name, thread)
      this.#addresses.set(name, thread.addresses)
    } catch (error) {
      if (error instanceof BrokerError) error.message = `cannot start the ${name}: ${error.message}`
      throw error
    }
  }

  /** Whether another of the services listens on the port, or the user has chosen it for one. */
  #isTakenByOther(name: LocalServiceName, port: number): boolean {
    return this.#options.sources.entries().some(([other, { overrides = [], properties = [] }]) => {
      if (other === name) return false
      const given = [...overrides, ...properties.map(({ key, value }) => `${key}=${value}`)]
      const isChosen = ({ portKey }: { readonly portKey: string }): boolean =>
        given.some((it) => it.includes(`${portKey}=`) && /(\d+)\s*$/.exec(it)?.[1] === `${port}`)
      return (
        this.addressesOf(other).some((address) => address.port === port) ||
        services[other].local.listeners.some(isChosen)
      )
    })
  }

  async #stopAll(): Promise<void> {
    for (const stage of groupByStartOrder([...this.#threads.keys()]).reverse())
      await Promise.all(stage.map((name) => this.#threads.get(name)!.stop()))
    this.#threads.clear()
  }
}

/**
 * The registry starts first, because the others need its URL and the bridge would take its usual port. The console
 * starts last, because it also needs Connect's URL.
 */
function groupByStartOrder(names: readonly LocalServiceName[]): (readonly LocalServiceName[])[] {
  const stageOf = (name: LocalServiceName): number =>
    name === 'registry' ? 0 : name === 'console' ? 2 : 1
  return [0, 1, 2].map((stage) => names.filter((name) => stageOf(name) === stage))
}
