import { join, resolve } from 'node:path'
import type { Logger } from '@samsa/base'
import {
  fastRebalanceProperties,
  loneNodeProperties,
  type RunningNode,
  type StaticConfig,
  WAIT_FOR_AUTO_CREATED_TOPICS,
} from '@samsa/broker'
import { detectInvocation } from '../frame/invocation.ts'
import { bootstrapText } from '../node/client-listener.ts'
import { loadConfigAndWarn } from '../node/load-config.ts'
import { checkClusterDirectory, DevCluster } from '../node/dev-cluster.ts'
import { createLogger } from '../frame/create-logger.ts'
import { areFormatted, formatNewDirectories, createDataDirectory } from '../node/data-directory.ts'
import { command, type Command } from '../frame/command.ts'
import { flag, integer, port, text, texts } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'
import type { DevSecurity, SecurityArgs } from '../local/dev-security.ts'
import { logLevelOption, nodeOptions } from '../node/node-options.ts'
import { ReadyFile } from '../node/ready-file.ts'
import { runNode } from '../node/run-node.ts'
import { runUntilStopped } from '../frame/run-until-stopped.ts'
import { DevServices, splitOverrides, withOption } from '../services/dev-services.ts'

const HTTP = 'samsa.http.address'
/** The usual port of Prometheus' JMX exporter, which Kafka dashboards expect. */
const HTTP_PORT = 9404

/** The maximum for `--brokers`. More brokers are of no use on one machine. */
const BROKERS_MAX = 9

export const devCommand: Command = command({
  options: {
    port: port({
      short: 'p',
      value: 'N',
      about: 'client port on localhost; 0 picks a free port',
      fallback: '9092',
    }),
    data: text({
      short: 'd',
      value: 'DIR',
      about: 'data directory; created and formatted if it does not exist',
      fallback: '.samsa',
      completes: 'folder',
    }),
    brokers: integer(
      {
        short: 'n',
        value: 'N',
        about: 'number of nodes in the cluster, on consecutive ports starting at --port',
        fallback: '1',
      },
      1,
      BROKERS_MAX,
    ),
    with: withOption,
    ...nodeOptions,
    'log-level': logLevelOption('warn'),
    tls: flag({
      section: 'Security',
      about: 'require TLS, with generated certificates',
      elsewhere: ['ssl'],
    }),
    mtls: flag({
      section: 'Security',
      about: 'require TLS and a client certificate for each user',
    }),
    sasl: flag({ section: 'Security', about: 'require SASL authentication with SCRAM or PLAIN' }),
    user: texts({
      section: 'Security',
      value: 'NAME[:PASSWORD]',
      about:
        'create the given user instead of the default user admin; implies --sasl, unless --mtls is set and no password is given',
    }),
    acls: flag({
      section: 'Security',
      about: 'enable ACLs, and make the first user a super user',
    }),
  },
  notes: `With --with, the HTTP Bridge listens on localhost:8080, the schema registry on 8081, Connect on 8083 and the exporter
on 9308, or on free ports if those are in use or --port is 0. To configure a service, put its name before the key:
-o bridge:http.port=8000. The services connect as the first user, and the bridge and Connect use the registry.

With any security option, client settings are written to the data directory: client.properties for
--command-config and client.conf for kcat -F. The CA (ca.pem) and SCRAM users persist across restarts.
This is for testing clients and does not protect data: the nodes connect to each other on other localhost ports,
without TLS or authentication.`,

  async run({ options: given }) {
    const { nodeOverrides, serviceOverrides } = splitOverrides(given.override, given.with)
    const options = { ...given, override: nodeOverrides }
    // Reject an empty `--data`, as from an unset shell variable: it would fill the current directory with data
    // files.
    if (options.data === '') throw new UsageError('--data is empty: specify a directory.')
    const logger = createLogger(options['log-level'])
    const logDir = resolve(options.data)
    const { brokers, port: clientPort } = options
    checkClusterDirectory(logDir, brokers)
    // With `--port 0` many nodes may run side by side, so let the OS pick a free HTTP port too.
    const httpPort = clientPort === 0 ? 0 : HTTP_PORT
    const security = await prepareSecurity(options, logDir)
    const services =
      serviceOverrides.size === 0
        ? undefined
        : new DevServices({
            overrides: serviceOverrides,
            usesFreePorts: clientPort === 0,
            security,
            logger,
          })
    if (brokers > 1)
      return runCluster({ ...options, directory: logDir, httpPort, logger, services }, security)
    const config = loadLoneConfig({ ...options, directory: logDir, httpPort, logger }, security)
    const readyFile = await ReadyFile.prepare(options['ready-file'])
    const optionOf = (path: string): string => (path === logDir ? '--data' : 'log.dirs')
    if (areFormatted(config)) {
      await createDataDirectory(config.metadataLogDir, optionOf(config.metadataLogDir))
    } else await formatNewDirectories({ config, portOption: options.port, optionOf })
    return runNode({
      config,
      logger,
      readyFile,
      portOption: clientPort,
      mayLackHttp: true,
      raisesLevels: true,
      prepare: (node) => security?.finish([node]),
      services,
      onReady: (node, startupMs) =>
        process.stdout.write(greeting(node, config, startupMs, security, services)),
      onStopped: () =>
        process.stdout.write(`Samsa has stopped; the data is kept in ${formatLogDirs(config)}\n`),
    })
  },
})

/** Loads the security code only if a security option is given. */
async function prepareSecurity(
  given: SecurityArgs,
  directory: string,
): Promise<DevSecurity | undefined> {
  if (!(given.tls || given.mtls || given.sasl || given.acls || given.user.length > 0))
    return undefined
  return (await import('../local/dev-security.ts')).DevSecurity.prepare(given, directory)
}

interface ClusterOptions {
  readonly brokers: number
  readonly directory: string
  readonly httpPort: number
  readonly logger: Logger
  readonly override: readonly string[]
  readonly port: number
  readonly 'ready-file': string | undefined
  readonly services?: DevServices | undefined
}

function loadLoneConfig(options: ClusterOptions, security?: DevSecurity): StaticConfig {
  const { directory, httpPort, logger, override: overrides } = options
  const place = { logDir: directory, host: 'localhost', port: options.port }
  const secured = security?.local.nodeProperties({ ...place, plainPort: 0, controllerPort: 0 })
  const propertiesText = [
    loneNodeProperties(place),
    WAIT_FOR_AUTO_CREATED_TOPICS,
    fastRebalanceProperties(overrides),
    `${secured ?? ''}${HTTP}=localhost:${httpPort}`,
  ].join('\n')
  return loadConfigAndWarn({ propertiesText, overrides }, undefined, logger)
}

async function runCluster(options: ClusterOptions, security?: DevSecurity): Promise<number> {
  const { directory, logger, override: overrides, services } = options
  const readyFile = await ReadyFile.prepare(options['ready-file'])
  return runUntilStopped<DevCluster>({
    logger,
    start: (signal) =>
      DevCluster.start({ ...options, overrides, security: security?.local }, signal),
    async onReady(cluster) {
      await security?.finish(cluster.nodes)
      await services?.start(cluster.bootstrap)
      const startupMs = Math.round(performance.now())
      await readyFile?.write(cluster.nodes[0]!, cluster.configs[0]!, startupMs, {
        cluster,
        services: services?.urls,
      })
      process.stdout.write(clusterGreeting(cluster, directory, startupMs, security, services))
    },
    beforeStop: () => services?.stop(),
    onEnded: () => readyFile?.remove(),
    onStopped: () =>
      process.stdout.write(`Samsa has stopped; the data is kept in ${join(directory, '/')}\n`),
  })
}

function clusterGreeting(
  cluster: DevCluster,
  directory: string,
  startupMs: number,
  security?: DevSecurity,
  services?: DevServices,
): string {
  const { bootstrap, nodes } = cluster
  const samsa = detectInvocation()
  const lines = nodes.map(({ addresses, httpAddress, nodeId }) => {
    const clients = `localhost:${addresses.get(security?.local.protocol ?? 'PLAINTEXT')?.port}`
    const metrics = httpAddress && `, metrics http://localhost:${httpAddress.port}/metrics`
    return `  node ${nodeId}  ${clients}${metrics ?? ''}`
  })
  return [
    `Samsa is ready: ${nodes.length} nodes (${startupMs} ms), data in ${join(directory, '/')}`,
    ...lines,
    ...(security?.describe() ?? []),
    '',
    tryHeading(samsa),
    `  echo hello | ${samsa} produce greetings ${connectionOption(bootstrap, security)}`,
    `  ${samsa} status ${connectionOption(bootstrap, security)}`,
    'or connect any Kafka client to the same addresses.',
    ...(services?.describe() ?? []),
    '',
    'Press Ctrl-C to stop all nodes. The data is kept.',
    '',
  ].join('\n')
}

/** The `-b` or `--command-config` option for the commands that the startup message suggests, quoted for the shell. */
function connectionOption(
  bootstrap: string | undefined,
  security: DevSecurity | undefined,
): string {
  if (security === undefined) return `-b ${bootstrap}`
  const path = security.commandConfig
  // cmd.exe supports only double quotes, and a Windows path cannot contain one.
  if (process.platform === 'win32') return `--command-config "${path}"`
  return `--command-config ${/^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", `'\\''`)}'`}`
}

/**
 * Returns the heading above the example commands. If `samsa` is not on the PATH, they must be run in the current
 * directory: elsewhere npx would download a package named `samsa`, which may be a different one.
 */
function tryHeading(samsa: string): string {
  return `Try this in another terminal${samsa === 'samsa' ? '' : ', in this directory'}:`
}

function formatLogDirs({ logDirs }: StaticConfig): string {
  return logDirs.map((directory) => join(resolve(directory), '/')).join(', ')
}

function greeting(
  node: RunningNode,
  config: StaticConfig,
  startupMs: number,
  security?: DevSecurity,
  services?: DevServices,
): string {
  const address = bootstrapText(node, config)
  const where = address === undefined ? 'ready, without a client listener' : `ready on ${address}`
  const samsa = detectInvocation()
  const suggestions = [
    '',
    tryHeading(samsa),
    `  echo hello | ${samsa} produce greetings ${connectionOption(address, security)}`,
    `  ${samsa} consume greetings ${connectionOption(address, security)}`,
    'or connect kcat or any other Kafka client to the same address.',
  ]
  const { httpAddress } = node
  const metricsLines =
    httpAddress === undefined
      ? []
      : ['', `Prometheus metrics: http://localhost:${httpAddress.port}/metrics`]
  return [
    `Samsa is ${where} (${startupMs} ms), data in ${formatLogDirs(config)}`,
    ...(security?.describe() ?? []),
    ...(address === undefined ? [] : suggestions),
    ...metricsLines,
    ...(services?.describe() ?? []),
    '',
    'Press Ctrl-C to stop. The data is kept.',
    '',
  ].join('\n')
}
