import { type Address, type LogLevel, logLevels } from '@samsa/base'
import type { ProcessOptions, RunningOperator } from '@samsa/operator/node'
import { createLogger } from '../frame/create-logger.ts'
import { type Option, parseHttpAddress, text, valued, type ValuesOf } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'
import { runUntilStopped } from '../frame/run-until-stopped.ts'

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
      about: 'the kubeconfig file to use',
      without: "$KUBECONFIG, the pod's service account, or ~/.kube/config",
      completes: 'file',
    }),
    context: text({
      value: 'NAME',
      about: 'the kubeconfig context to use',
      without: 'the current context',
    }),
    'http-address': valued(
      {
        value: 'HOST:PORT',
        about:
          'address that serves /healthy, /ready and /metrics; omit HOST to listen on all addresses',
        fallback: `:${httpPort}`,
      },
      parseHttpAddress,
    ),
    'log-level': valued(
      {
        value: 'LEVEL',
        about: 'minimum level of the log messages written to stderr',
        fallback: 'info',
        environment: ['STRIMZI_LOG_LEVEL'],
      },
      parseLogLevel,
      logLevels,
    ),
  }
}

/** Runs an operator until it gets a signal or loses leadership. Resolves with the exit code. */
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

/**
 * Parses a log level. Also accepts the log4j levels that Strimzi's manifests use: upper-case names, plus OFF and
 * ALL.
 */
function parseLogLevel(value: string, label: string): LogLevel {
  const name = value.toLowerCase().replace(/^off$/, 'fatal').replace(/^all$/, 'trace')
  const level = logLevels.find((one) => one === name)
  if (level !== undefined) return level
  throw new UsageError(`${label} expects one of ${logLevels.join(', ')}, got "${value}".`)
}
