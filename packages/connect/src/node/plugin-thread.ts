import { parentPort, workerData } from 'node:worker_threads'
import { entryLogger, type LogEntry, messageOf, splitList } from '@samsa/base'
import { NodeClock, NodeNet, NodeRandom } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators, createCredentialAccess } from '@samsa/client/node'
import type { Plugin, Properties } from '../api/index.ts'
import { findPlugin } from '../common/index.ts'
import type { HostEnvironment } from '../host/environment.ts'
import type {
  ConnectorListener,
  PluginHost,
  Running,
  RunningTask,
  TaskListener,
} from '../host/plugin-host.ts'
import { converterSourceOf } from '../host/stages.ts'
import { createLocalHost } from '../local/local-host.ts'
import { Channel } from './channel.ts'
import { type ImportModule, loadPlugins } from './load-plugins.ts'
import {
  HEARTBEAT_INTERVAL_MS,
  type ListenerMethod,
  type ThreadCall,
  type ThreadData,
  type WorkerCall,
} from './messages.ts'

/** The entry point of a plug-in thread, which runs connectors and tasks at the worker's request. */
export function runPluginThread(
  listBuiltIns: (worker: Properties) => readonly Plugin[],
  importModule?: ImportModule,
): void {
  const data = workerData as ThreadData
  const beat = (): void => void Atomics.add(data.heartbeats, 0, 1)
  beat()
  setInterval(beat, HEARTBEAT_INTERVAL_MS)
  const { channel } = new PluginThread(data, listBuiltIns(data.worker), importModule)
  process.on('exit', () => {
    const frames = new Error('exit').stack!.split('\n').slice(2)
    const trace = frames.filter((frame) => !frame.includes('node:')).map((frame) => `\n${frame}`)
    channel.notify({ method: 'exiting', trace: trace.join('') })
  })
}

class PluginThread {
  readonly channel: Channel<WorkerCall, ThreadCall>
  readonly #environment: HostEnvironment
  readonly #builtInHost: PluginHost
  readonly #members = new Map<number, Promise<Running & Partial<RunningTask>>>()
  readonly #importModule: ImportModule | undefined
  #fullHost: Promise<PluginHost> | undefined

  constructor(
    { worker, variables, version, logLevel }: ThreadData,
    plugins: readonly Plugin[],
    importModule: ImportModule | undefined,
  ) {
    this.#importModule = importModule
    this.channel = new Channel(parentPort!, (call) => this.#handle(call))
    const logger = entryLogger(logLevel, (entry) => this.#log(entry))
    const clients = {
      ...createCredentialAccess(),
      clock: new NodeClock(),
      net: new NodeNet(),
      random: new NodeRandom(),
      tools: createBatchTools(loadNodeAccelerators()),
      variables,
    }
    this.#environment = { plugins, worker, version, logger, clients }
    this.#builtInHost = createLocalHost(this.#environment)
  }

  async #handle(call: ThreadCall): Promise<unknown> {
    switch (call.method) {
      case 'listPlugins':
        return (call.includesExternal ? await this.#loadAll() : this.#builtInHost).listPlugins()
      case 'validate':
        return (await this.#hostFor(call.config)).validate(call.config)
      case 'checkOffsets':
        return (await this.#hostFor(call.config)).checkOffsets(call.config, call.offsets)
      case 'startConnector':
        return void this.#members.set(
          call.id,
          this.#hostFor(call.config).then((host) =>
            host.startConnector(call.config, this.#listenerOf(call.id)),
          ),
        )
      case 'startTask':
        return void this.#members.set(
          call.id,
          this.#hostFor(call.start.connectorConfig).then((host) =>
            host.startTask(call.start, this.#listenerOf(call.id)),
          ),
        )
      case 'setPaused':
        return (await this.#members.get(call.id))?.setPaused?.(call.isPaused)
      case 'stop':
        await (await this.#members.get(call.id))?.stop()
        return this.#members.delete(call.id)
    }
  }

  /** Loads external plug-ins only for a config that needs one, so that they cannot harm other connectors. */
  #hostFor(config: Properties): Promise<PluginHost> {
    const { plugins, worker } = this.#environment
    const has = (name: string, ...kinds: Plugin['kind'][]): boolean =>
      findPlugin(plugins, kinds, name) !== undefined
    const isBuiltIn =
      has(config['connector.class'] ?? '', 'source', 'sink') &&
      (['key', 'value', 'header'] as const).every((part) =>
        has(converterSourceOf(worker, config, part).name, 'converter'),
      ) &&
      (['transforms', 'predicates'] as const).every((list) =>
        splitList(config[list]).every((alias) =>
          has(
            config[`${list}.${alias}.type`] ?? '',
            list === 'transforms' ? 'transformation' : 'predicate',
          ),
        ),
      )
    return isBuiltIn ? Promise.resolve(this.#builtInHost) : this.#loadAll()
  }

  #loadAll(): Promise<PluginHost> {
    const environment = this.#environment
    this.#fullHost ??= loadPlugins(environment.worker, this.#importModule).then((loaded) => {
      const plugins = [...environment.plugins]
      const loadFailures = [...loaded.failures]
      for (const plugin of loaded.plugins) {
        if (!plugins.some(({ kind, name }) => kind === plugin.kind && name === plugin.name))
          plugins.push(plugin)
        else loadFailures.push(`A second ${plugin.kind} named ${plugin.name} is ignored.`)
      }
      for (const failure of loadFailures) environment.logger.log('warn', failure)
      return createLocalHost({ ...environment, plugins, loadFailures })
    })
    return this.#fullHost
  }

  #listenerOf(id: number): TaskListener & ConnectorListener {
    const notify =
      (method: ListenerMethod) =>
      (...values: unknown[]): void => {
        if (method === 'onFailed' || method === 'onFinished') this.#members.delete(id)
        this.channel.notify({ method, id, values })
      }
    return {
      onPlan: notify('onPlan'),
      onWarnings: notify('onWarnings'),
      onState: notify('onState'),
      onFailed: notify('onFailed'),
      onFinished: notify('onFinished'),
      onTopic: notify('onTopic'),
      onProgress: notify('onProgress'),
      onCounts: notify('onCounts'),
      onMetrics: notify('onMetrics'),
      verifyGeneration: () => this.channel.call({ method: 'verifyGeneration', id, values: [] }),
      readOffset: (...values) => this.channel.call({ method: 'readOffset', id, values }),
      writeOffsets: (...values) => this.channel.call({ method: 'writeOffsets', id, values }),
    }
  }

  #log(entry: LogEntry): void {
    try {
      this.channel.notify({ method: 'log', entry })
    } catch (error) {
      // A plug-in's log fields may hold what cannot be copied to another thread, such as a function.
      const { connector, task } = entry.fields
      const fields = { connector, task, omittedFields: messageOf(error) }
      this.channel.notify({ method: 'log', entry: { ...entry, fields } })
    }
  }
}
