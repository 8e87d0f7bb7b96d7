import { type Address, addressText, createMetrics, type Logger, NetError } from '@samsa/base'
import { NodeClock, NodeNet, NodeRandom } from '@samsa/base/node'
import {
  metricsResponse,
  type MonitorPort,
  openMonitorPort,
  probeResponse,
  renderMicrometerProcess,
  renderRegistry,
} from '@samsa/monitor'
import { NodeProcessStats } from '@samsa/monitor/node'
import type { ResourceController, OperatorContext } from '../runtime/context.ts'
import { LeaderElection } from '../runtime/leader-election.ts'
import type { LeaseSettings } from '../runtime/lease.ts'
import { SettingsError } from '../runtime/settings-error.ts'
import { type Environment, EnvironmentReader } from '../runtime/settings.ts'
import type { KubeChoice } from './find-access.ts'
import { type OpenKubeApi, openKubeApi } from './open-kube-api.ts'

/** The time limit for a graceful stop. It is below the 30 seconds that Kubernetes allows after SIGTERM by default. */
const STOP_MS_MAX = 20_000

export interface ProcessOptions extends KubeChoice {
  readonly environment: Environment
  readonly logger: Logger
  /** The listen address for /healthy, /ready and /metrics. An empty host means all addresses. */
  readonly httpAddress: Address
}

/**
 * What differs between the Cluster, Topic and User Operator processes: the Kubernetes controller and optional
 * leader election.
 */
export interface OperatorWork {
  /** Kubernetes leader election settings. If absent, the operator starts reconciling immediately. */
  readonly lease?: LeaseSettings | undefined
  start(context: OperatorContext): ResourceController
}

export interface RunningOperator {
  readonly httpAddress: Address
  /** Resolves when the operator loses leadership. The caller must still call `stop`. */
  readonly failed: Promise<Error>
  stop(): Promise<void>
}

/** Starts an operator process: API client, health port and leader election. Rejects with `SettingsError`. */
export async function startProcess(
  options: ProcessOptions,
  prepare: (variables: EnvironmentReader, kube: OpenKubeApi) => Promise<OperatorWork>,
): Promise<RunningOperator> {
  const kube = await openKubeApi(options, options.environment)
  try {
    const variables = new EnvironmentReader(options.environment)
    const work = await prepare(variables, kube)
    const unread = variables.unread().join(', ')
    if (unread !== '')
      options.logger.log('info', 'ignoring unused environment variables', { variables: unread })
    return await run(work, kube, options)
  } catch (error) {
    kube.close()
    throw error
  }
}

async function run(
  work: OperatorWork,
  kube: OpenKubeApi,
  options: ProcessOptions,
): Promise<RunningOperator> {
  const { logger } = options
  const [clock, metrics] = [new NodeClock(), createMetrics()]
  const context = { api: kube.api, clock, random: new NodeRandom(), logger, metrics }
  let isSynced = false
  let election: LeaderElection | undefined = undefined
  const isReady = (): boolean => isSynced || election?.isStandingBy === true
  const port = await openHealthPort(context, options.httpAddress, isReady)
  logger.log('info', 'started', { http: addressText(port.address) })
  const start = (): ResourceController => {
    const controller = work.start(context)
    void controller.synced.then(() => {
      isSynced = true
      logger.log('info', 'ready')
    })
    return controller
  }
  election = work.lease && new LeaderElection(context, work.lease, start)
  const running = election ?? start()
  // Close the API client as soon as leadership is lost: another replica may take over within seconds, so running
  // reconciliations must stop writing.
  const failed = election?.lost.finally(kube.close) ?? new Promise<Error>(() => {})
  return {
    httpAddress: port.address,
    failed,
    async stop() {
      const timer = clock.setTimer(STOP_MS_MAX, kube.close)
      await running.stop()
      timer.cancel()
      kube.close()
      await port.close()
    },
  }
}

export async function openHealthPort(
  { clock, logger, metrics }: OperatorContext,
  at: Address,
  isReady: () => boolean,
): Promise<MonitorPort> {
  const stats = new NodeProcessStats()
  const pages = {
    '/healthy': () => probeResponse(true, 'healthy'),
    '/ready': () => probeResponse(isReady(), 'ready'),
    '/metrics': async () =>
      metricsResponse(renderRegistry(metrics), await renderMicrometerProcess(stats)),
  }
  try {
    const port = await openMonitorPort({ clock, logger, net: new NodeNet({}), at, pages })
    return { address: port.address, close: () => port.close().finally(() => stats.close()) }
  } catch (cause) {
    if (!(cause instanceof NetError)) throw cause
    throw new SettingsError(
      `cannot listen on ${addressText(at)} (${cause.code}). Choose another address with --http-address.`,
      {
        cause,
      },
    )
  }
}
