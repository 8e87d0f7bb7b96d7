import { type Address, type LogLevel, logLevels } from '@samsa/base'
import type { ProcessOptions, RunningOperator } from '@samsa/operator/node'
import { createLogger } from './create-logger.ts'
import { type Option, text, valued, type ValuesOf } from './frame/option.ts'
import { UsageError } from './frame/usage-error.ts'
import { runUntilStopped } from './run-until-stopped.ts'

type ProcessOptionMap = {
  readonly kubeconfig: Option<string | undefined>
  readonly context: Option<string | undefined>
  readonly 'http-address': Option<Address>
  readonly 'log-level': Option<LogLevel>
}

/** Options of every command that runs an operator. */
export function operatorProcessOptions(httpPort: number): ProcessOptionMap {
  return {
    kubeconfig: text({
      value: 'FILE',
      about: 'how Kubernetes is reached',
      without: "the files of KUBECONFIG, the pod's service account, or ~/.kube/config",
      completes: 'file',
    }),
    context: text({ value: 'NAME', about: 'of the kubeconfig', without: 'its current one' }),
    'http-address': valued(
      {
        value: 'HOST:PORT',
        about: 'where /healthy, /ready and /metrics are served; without HOST on all addresses',
        fallback: `:${httpPort}`,
      },
      httpAddressOf,
    ),
    'log-level': valued(
      {
        value: 'LEVEL',
        about: 'what is told on stderr',
        fallback: 'info',
        environment: ['STRIMZI_LOG_LEVEL'],
      },
      logLevelOf,
      logLevels,
    ),
  }
}

/** Until a signal comes or the lead is lost. Resolves with the exit code. */
export function runOperator(
  options: ValuesOf<ProcessOptionMap>,
  environment: ProcessOptions['environment'],
  start: (options: ProcessOptions) => Promise<RunningOperator>,
): Promise<number> {
  const { kubeconfig, context, 'http-address': httpAddress } = options
  const logger = createLogger(options['log-level'])
  return runUntilStopped({
    logger,
    subject: 'operator',
    start: () => start({ kubeconfig, context, httpAddress, environment, logger }),
    onReady: async () => {},
  })
}

function httpAddressOf(value: string, label: string): Address {
  const [, host, port] = /^\[?([^\s/[\]]*?)\]?:(\d{1,5})$/.exec(value) ?? []
  if (host !== undefined && Number(port) <= 65_535) return { host, port: Number(port) }
  throw new UsageError(`${label} wants HOST:PORT or :PORT, got "${value}".`)
}

/** Strimzi's manifests have log4j's levels: in capitals, and with OFF and ALL. */
function logLevelOf(value: string, label: string): LogLevel {
  const name = value.toLowerCase().replace(/^off$/, 'fatal').replace(/^all$/, 'trace')
  const level = logLevels.find((one) => one === name)
  if (level !== undefined) return level
  throw new UsageError(`${label} wants one of ${logLevels.join(', ')}, got "${value}".`)
}
