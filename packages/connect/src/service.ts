import { addressText, type FetchHttps, NetError } from '@samsa/base'
import { parseHttpAddress } from '@samsa/base/settings'
import {
  metricsResponse,
  type MonitorPage,
  openMonitorPort,
  probeResponse,
  renderProcess,
  renderSections,
} from '@samsa/monitor'
import {
  type RunningService,
  type ServiceAddress,
  type ServiceContext,
  type ServiceDefinition,
  SettingsError,
} from '@samsa/service'
import { type HttpLimits, PeerClient, type Route, startHttpServer } from '@samsa/service/http'
import { type CreateHost, Herder } from './herder/herder.ts'
import type { SendToPeer } from './herder/peers.ts'
import { connectorEndpoints } from './rest/connector-endpoints.ts'
import { type Endpoint, formatError, routeOf } from './rest/endpoint.ts'
import { pluginSectionsOf, workerSections } from './rest/metrics.ts'
import { pluginEndpoints } from './rest/plugin-endpoints.ts'
import { type NewConnector, putConnector } from './rest/put-connector.ts'
import {
  type Listener,
  parseListener,
  readRestConfig,
  type RestConfig,
} from './rest/rest-config.ts'
import { adminEndpoints, KAFKA_VERSION, workerEndpoints } from './rest/worker-endpoints.ts'
import { passedPrefixes, workerKeys } from './settings/keys.table.ts'
import { messageOf } from './storage/log.ts'
import type { OffsetFiles } from './storage/offsets-file.ts'

export interface ConnectOptions {
  /** Without file access, a standalone worker keeps its offsets in memory. */
  readonly files?: OffsetFiles
  /** Reaches the Kubernetes API server, for the config providers that read Secrets and ConfigMaps. */
  readonly fetchHttps?: FetchHttps
  /** Connectors to create at the start. */
  readonly connectors?: readonly NewConnector[]
  /** The address to advertise if the listener is on all interfaces. */
  readonly hostName?: string
  /** If false, the worker opens no listener, and runs only `connectors`. */
  readonly servesRest?: boolean
  /** Replace real HTTP in a simulation. */
  readonly http?: { readonly listen: typeof startHttpServer; readonly send: SendToPeer }
}

const MIB = 1024 * 1024
const limits: HttpLimits = {
  bodyBytesMax: 8 * MIB,
  bodiesBytesMax: 32 * MIB,
  depthMax: 32,
  connectionsMax: 1024,
  requestsMax: 1024,
  headersMsMax: 30_000,
  transferMsMax: 60_000,
  idleMsMax: 60_000,
}
const FORWARD_MS_MAX = 90_000
const STOP_GRACE_MS = 2000
/** How long a request waits for a worker that is starting. */
const START_WAIT_MS_MAX = 30_000

export function createConnectService(
  createHost: CreateHost,
  options: ConnectOptions = {},
): ServiceDefinition {
  return {
    name: 'connect',
    keys: workerKeys,
    passedPrefixes,
    async start(context) {
      const closers: (() => unknown)[] = []
      const stop = async (): Promise<void> => {
        for (const close of closers.splice(0).toReversed()) await close()
      }
      try {
        return { ...(await startWorker(context, createHost, options, closers)), stop }
      } catch (error) {
        await stop()
        throw error
      }
    },
  }
}

async function startWorker(
  context: ServiceContext,
  createHost: CreateHost,
  options: ConnectOptions,
  closers: (() => unknown)[],
): Promise<Omit<RunningService, 'stop'>> {
  const { clock } = context.doors
  const rest = await readRestConfig(context)
  const { tls } = rest
  const peers = { http: new PeerClient(clock, undefined), https: new PeerClient(clock, tls) }
  closers.push(() => Object.values(peers).forEach((peer) => peer.close()))
  const send: SendToPeer =
    options.http?.send ??
    (async (url, call) => {
      const { scheme, ...address } = parseListener('listeners', url)
      return await peers[scheme === 'https' ? 'https' : 'http'].send(address, {
        ...call,
        timeoutMs: FORWARD_MS_MAX,
      })
    })
  const created = Promise.withResolvers<Herder>()
  const started = Promise.withResolvers<void>()
  const herderFor = async (waits: boolean): Promise<Herder> => {
    const herder = await created.promise
    if (!waits || herder.hasStarted) return herder
    await new Promise<void>((resolve) => {
      const timer = clock.setTimer(START_WAIT_MS_MAX, resolve)
      void started.promise.then(() => resolve(timer.cancel()))
    })
    return herder
  }
  const { addresses, url } = await openListeners(context, rest, options, closers, (endpoint) =>
    routeOf(endpoint, herderFor, send),
  )
  const herder = new Herder({
    context,
    createHost,
    url,
    send,
    files: options.files,
    fetchHttps: options.fetchHttps,
    hasLogin: rest.authenticate !== undefined,
  })
  created.resolve(herder)
  closers.push(() => herder.stop(), started.resolve)
  if (herder.worker.cluster === undefined) await herder.worker.offsets.log.start()
  else if (options.connectors?.length)
    throw new SettingsError(
      'group.id',
      'a distributed worker takes no connector files. Create its connectors through the REST API',
    )
  addresses.push(...(await openManagementPort(context, herder, closers)))
  context.logger.log('info', `Kafka version: ${KAFKA_VERSION} (Samsa ${context.version})`, {
    advertised: url,
  })
  const failed = new Promise<Error>(
    (resolve) => void run(herder, options.connectors ?? []).then(started.resolve, resolve),
  )
  return { addresses, failed }
}

async function openListeners(
  context: ServiceContext,
  { adminListeners, authenticate, cors, listeners, tls }: RestConfig,
  options: ConnectOptions,
  closers: (() => unknown)[],
  toRoute: (endpoint: Endpoint) => Route,
): Promise<{ readonly addresses: ServiceAddress[]; readonly url: string }> {
  if (options.servesRest === false) return { addresses: [], url: 'http://localhost:0/' }
  const { clock } = context.doors
  const addresses: ServiceAddress[] = []
  const listen = async (
    key: string,
    { scheme, ...address }: Listener,
    endpoints: readonly Endpoint[],
  ): Promise<void> => {
    const routes = endpoints.map(toRoute)
    const server = await (options.http?.listen ?? startHttpServer)({
      address,
      routes,
      limits,
      cors,
      authenticate,
      formatError,
      tls: scheme === 'https' ? tls : undefined,
    }).catch((error: unknown) => {
      throw error instanceof NetError
        ? new SettingsError(
            key,
            `cannot ${error.message}. Choose another address; port 0 picks a free port`,
            { cause: error },
          )
        : error
    })
    closers.push(() => server.stop(clock, STOP_GRACE_MS))
    addresses.push({
      ...server.address,
      name: key === 'listeners' ? scheme : 'admin',
      url: `${scheme}://${addressText(server.address)}`,
    })
  }
  const endpoints = [
    ...workerEndpoints,
    ...connectorEndpoints,
    ...pluginEndpoints,
    ...(adminListeners === undefined ? adminEndpoints : []),
  ]
  for (const listener of listeners) await listen('listeners', listener, endpoints)
  const url = advertisedUrlOf(context, addresses, options.hostName)
  for (const listener of adminListeners ?? [])
    await listen('admin.listeners', listener, adminEndpoints)
  return { addresses, url }
}

async function openManagementPort(
  { doors, logger, settings }: ServiceContext,
  herder: Herder,
  closers: (() => unknown)[],
): Promise<ServiceAddress[]> {
  const given = parseHttpAddress(settings.text('samsa.http.address') ?? '')
  if (given === undefined) return []
  const at = { ...given, host: given.host || '0.0.0.0' }
  const port = await openMonitorPort({ ...doors, logger, at, pages: pagesOf(herder) })
  closers.push(() => port.close())
  return [{ ...port.address, name: 'management', url: `http://${addressText(port.address)}` }]
}

async function run(herder: Herder, connectors: readonly NewConnector[]): Promise<void> {
  await herder.start()
  for (const connector of herder.isReady ? connectors : []) {
    await putConnector(herder, connector, false).catch((error: unknown) => {
      throw new SettingsError(
        '',
        `Cannot create connector ${connector.name}: ${messageOf(error).replaceAll('\n', ' ')}`,
      )
    })
  }
}

function advertisedUrlOf(
  { settings }: ServiceContext,
  addresses: readonly ServiceAddress[],
  hostName = 'localhost',
): string {
  const scheme = settings.text('rest.advertised.listener')?.toLowerCase()
  const listener =
    addresses.find(({ name }) => name === (scheme ?? 'http')) ??
    (scheme === undefined ? addresses[0] : undefined)
  if (listener === undefined)
    throw new SettingsError(
      'rest.advertised.listener',
      'expected the protocol of one of the listeners: http or https',
    )
  const host =
    settings.text('rest.advertised.host.name') ||
    (['0.0.0.0', '::'].includes(listener.host) ? hostName : listener.host)
  return `${listener.name}://${addressText({ host, port: settings.number('rest.advertised.port') || listener.port })}/`
}

function pagesOf(herder: Herder): Record<string, MonitorPage> {
  return {
    '/livez': () => probeResponse(true, 'live'),
    '/readyz': () => probeResponse(herder.isReady, 'ready'),
    '/metrics': async () =>
      metricsResponse(
        renderSections([...workerSections, ...pluginSectionsOf(herder)], herder),
        await renderProcess(herder.worker.context.processStats),
      ),
  }
}
