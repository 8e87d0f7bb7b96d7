import { NetError } from '@samsa/base'
import {
  isLoopbackHost,
  type RunningService,
  serviceAddress,
  type ServiceContext,
  type ServiceDefinition,
  SettingsError,
} from '@samsa/service'
import { type HttpLimits, startHttpServer } from '@samsa/service/http'
import { ConsoleApi } from './api/frame/console-api.ts'
import type { OperationTable } from './api/frame/operation.ts'
import { createPageRoutes } from './api/frame/page-routes.ts'
import { operations } from './api/operations.table.ts'
import { readConsoleConfig } from './config.ts'
import { consoleKeys } from './keys.table.ts'
import type { ConsolePlatform } from './platform.ts'

const STOP_GRACE_MS = 1000
const MIB = 1024 * 1024

const limits: HttpLimits = {
  bodyBytesMax: 32 * MIB,
  bodiesBytesMax: 64 * MIB,
  depthMax: 32,
  valuesMax: 250_000,
  connectionsMax: 1000,
  requestsMax: 1000,
  headersMsMax: 10_000,
  transferMsMax: 60_000,
  // The idle timeout exceeds the 60 seconds of common load balancers, so that they close idle connections first.
  idleMsMax: 75_000,
}

/** Returns the web console, which serves the operations of `table`. */
export function createConsole(
  platform: ConsolePlatform,
  table: OperationTable = operations,
): ServiceDefinition {
  return { name: 'console', keys: consoleKeys, start: (context) => start(context, platform, table) }
}

async function start(
  service: ServiceContext,
  platform: ConsolePlatform,
  table: OperationTable,
): Promise<RunningService> {
  const config = await readConsoleConfig(service)
  const { address, allowedHosts, basePath, login, tls } = config
  if (login !== undefined && tls === undefined && !isLoopbackHost(address.host)) {
    service.logger.log(
      'warn',
      'login is on without TLS, so passwords and sessions cross the network unencrypted: set http.ssl.enable=true, or use a proxy with TLS',
    )
  }
  const search = platform.createSearchRunner(service.doors.clock)
  const api = new ConsoleApi({ service, config, platform, search }, table)
  const routes = [...api.routes, ...createPageRoutes(platform, basePath)]
  // Some proxies remove the base path from a request and others keep it, so both forms are served.
  const prefixed =
    basePath === '' ? [] : routes.map((route) => ({ ...route, path: basePath + route.path }))
  const server = await startHttpServer({
    address,
    allowedHosts,
    tls,
    limits,
    routes: [...routes, ...prefixed],
    servesHead: true,
    authenticate: (request) => api.authenticate(request),
    formatError: (error) => api.formatError(error),
  }).catch(async (error: unknown) => {
    await api.close()
    if (!(error instanceof NetError) || error.code !== 'NET_TLS') throw error
    throw new SettingsError('http.ssl.enable', error.message, { cause: error })
  })
  const bound = serviceAddress('http', tls === undefined ? 'http' : 'https', server.address)
  const stop = async (): Promise<void> => {
    api.beginShutdown()
    await server.stop(service.doors.clock, STOP_GRACE_MS)
    await api.close()
    await search.close()
  }
  let stopped: Promise<void> | undefined
  return {
    addresses: [{ ...bound, url: bound.url + basePath }],
    failed: new Promise(() => {}),
    stop: () => (stopped ??= stop()),
  }
}
