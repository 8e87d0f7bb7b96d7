import { join, resolve } from 'node:path'
import type { Logger } from '@samsa/base'
import {
  loneNodeProperties,
  type RunningNode,
  type StaticConfig,
  WAIT_FOR_AUTO_CREATED_TOPICS,
} from '@samsa/broker'
import { calledAs } from '../called-as.ts'
import { bootstrapText } from '../client-listener.ts'
import { configOf } from '../config-of.ts'
import { checkClusterFolder, DevCluster } from '../dev-cluster.ts'
import { createLogger } from '../create-logger.ts'
import { areFormatted, formatNew, makeDataDirectory } from '../data-directory.ts'
import { command, type Command } from '../frame/command.ts'
import { flag, integer, port, text, texts } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'
import type { DevSecurity, GivenSecurity } from '../local/dev-security.ts'
import { logLevelOption, nodeOptions } from '../node-options.ts'
import { ReadyFile } from '../ready-file.ts'
import { runNode } from '../run-node.ts'
import { runUntilStopped } from '../run-until-stopped.ts'

const HTTP = 'samsa.http.address'
/** Where Prometheus looks for exporters of the JVM, and boards for Kafka expect it. */
const HTTP_PORT = 9404

/** More of them are no help on one machine. */
const BROKERS_MAX = 9

export const devCommand: Command = command({
  options: {
    port: port({
      short: 'p',
      value: 'N',
      about: 'port for clients on localhost, 0 for a free one',
      fallback: '9092',
    }),
    data: text({
      short: 'd',
      value: 'DIR',
      about: 'where topics live; made and formatted when it is not there',
      fallback: '.samsa',
      completes: 'folder',
    }),
    brokers: integer(
      {
        short: 'n',
        value: 'N',
        about: 'so many nodes that are a cluster, on ports from --port on',
        fallback: '1',
      },
      1,
      BROKERS_MAX,
    ),
    ...nodeOptions,
    'log-level': logLevelOption('warn'),
    tls: flag({
      section: 'Security',
      about: 'clients need TLS; certificates are made',
      elsewhere: ['ssl'],
    }),
    mtls: flag({ section: 'Security', about: 'the same, and each user shows a certificate' }),
    sasl: flag({ section: 'Security', about: 'users log in with SCRAM or PLAIN' }),
    user: texts({
      section: 'Security',
      value: 'NAME[:PASSWORD]',
      about: 'a user, in place of admin; implies --sasl, unless it is a bare name with --mtls',
    }),
    acls: flag({
      section: 'Security',
      about: 'the first user may do everything, others what ACLs allow',
    }),
  },
  notes: `With an option of security, settings for clients are written into the data folder: client.properties
for --command-config, client.conf for kcat -F. The authority (ca.pem) and SCRAM users stay over restarts.
This is for trying clients and protects no data: nodes talk to each other without TLS or logins, on
other ports of localhost.`,

  async run({ options }) {
    // As of a variable that is not set: the current folder would be full of files.
    if (options.data === '') throw new UsageError('--data is empty: give a folder.')
    const logger = createLogger(options['log-level'])
    const logDir = resolve(options.data)
    const { brokers, port: clientPort } = options
    checkClusterFolder(logDir, brokers)
    // Nodes on free ports may be many: they do not fight for one port of this.
    const httpPort = clientPort === 0 ? 0 : HTTP_PORT
    const security = await securityOf(options, logDir)
    if (brokers > 1) return runCluster({ ...options, folder: logDir, httpPort, logger }, security)
    const place = { logDir, host: 'localhost', port: clientPort }
    const secured = security?.local.nodeProperties({ ...place, plainPort: 0, controllerPort: 0 })
    const config = configOf(
      {
        propertiesText: `${loneNodeProperties(place)}\n${WAIT_FOR_AUTO_CREATED_TOPICS}\n${secured ?? ''}${HTTP}=localhost:${httpPort}`,
        overrides: options.override,
      },
      undefined,
      logger,
    )
    const readyPath = options['ready-file']
    const readyFile = readyPath === undefined ? undefined : await ReadyFile.prepare(readyPath)
    const optionOf = (path: string): string => (path === logDir ? '--data' : 'log.dirs')
    if (areFormatted(config)) {
      await makeDataDirectory(config.metadataLogDir, optionOf(config.metadataLogDir))
    } else await formatNew({ config, portOption: options.port, optionOf })
    return runNode({
      config,
      logger,
      readyFile,
      portOption: clientPort,
      mayLackHttp: true,
      prepare: (node) => security?.finish([node]),
      onReady: (node, startupMs) =>
        process.stdout.write(greeting(node, config, startupMs, security)),
      onStopped: () =>
        process.stdout.write(`Samsa has stopped; the data stays in ${foldersOf(config)}\n`),
    })
  },
})

/** A node without security loads none of it. */
async function securityOf(given: GivenSecurity, folder: string): Promise<DevSecurity | undefined> {
  if (!(given.tls || given.mtls || given.sasl || given.acls || given.user.length > 0))
    return undefined
  return (await import('../local/dev-security.ts')).DevSecurity.prepare(given, folder)
}

interface ClusterOptions {
  readonly brokers: number
  readonly folder: string
  readonly httpPort: number
  readonly logger: Logger
  readonly override: readonly string[]
  readonly port: number
  readonly 'ready-file': string | undefined
}

async function runCluster(options: ClusterOptions, security?: DevSecurity): Promise<number> {
  const { folder, logger, override: overrides } = options
  const readyPath = options['ready-file']
  const readyFile = readyPath === undefined ? undefined : await ReadyFile.prepare(readyPath)
  return runUntilStopped<DevCluster>({
    logger,
    start: (signal) =>
      DevCluster.start({ ...options, overrides, security: security?.local }, signal),
    async onReady(cluster) {
      await security?.finish(cluster.nodes)
      const startupMs = Math.round(performance.now())
      await readyFile?.write(cluster.nodes[0]!, cluster.configs[0]!, startupMs, cluster)
      process.stdout.write(clusterGreeting(cluster, folder, startupMs, security))
    },
    async onEnded() {
      await readyFile?.remove()
    },
    onStopped: () =>
      process.stdout.write(`Samsa has stopped; the data stays in ${join(folder, '/')}\n`),
  })
}

function clusterGreeting(
  cluster: DevCluster,
  folder: string,
  startupMs: number,
  security?: DevSecurity,
): string {
  const { bootstrap, nodes } = cluster
  const samsa = calledAs()
  const lines = nodes.map(({ addresses, httpAddress, nodeId }) => {
    const clients = `localhost:${addresses.get(security?.local.protocol ?? 'PLAINTEXT')?.port}`
    const metrics = httpAddress && `, metrics http://localhost:${httpAddress.port}/metrics`
    return `  node ${nodeId}  ${clients}${metrics ?? ''}`
  })
  return [
    `Samsa is ready: ${nodes.length} nodes (${startupMs} ms), data in ${join(folder, '/')}`,
    ...lines,
    ...(security?.describe() ?? []),
    '',
    tryHeading(samsa),
    `  echo hello | ${samsa} produce greetings ${connection(bootstrap, security)}`,
    `  ${samsa} status ${connection(bootstrap, security)}`,
    'or any client of Kafka, with the same addresses.',
    '',
    'Ctrl-C stops all of them; the data stays.',
    '',
  ].join('\n')
}

/** The option that leads a command to the nodes, as a shell takes it. */
function connection(bootstrap: string | undefined, security: DevSecurity | undefined): string {
  if (security === undefined) return `-b ${bootstrap}`
  const path = security.commandConfig
  // cmd.exe knows only double quotes, and no Windows path contains one.
  if (process.platform === 'win32') return `--command-config "${path}"`
  return `--command-config ${/^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", `'\\''`)}'`}`
}

/** In another folder npx would look for the package in a registry, where the name may be somebody else's. */
function tryHeading(samsa: string): string {
  return `Try, in another terminal${samsa === 'samsa' ? '' : ' in this folder'}:`
}

function foldersOf({ logDirs }: StaticConfig): string {
  return logDirs.map((directory) => join(resolve(directory), '/')).join(', ')
}

function greeting(
  node: RunningNode,
  config: StaticConfig,
  startupMs: number,
  security?: DevSecurity,
): string {
  const address = bootstrapText(node, config)
  const where =
    address === undefined ? 'ready, without a listener for clients' : `ready on ${address}`
  const samsa = calledAs()
  const attempts = [
    '',
    tryHeading(samsa),
    `  echo hello | ${samsa} produce greetings ${connection(address, security)}`,
    `  ${samsa} consume greetings ${connection(address, security)}`,
    'or kcat, or any other client of Kafka, with the same address.',
  ]
  const { httpAddress } = node
  const watched =
    httpAddress === undefined
      ? []
      : ['', `Metrics for Prometheus: http://localhost:${httpAddress.port}/metrics`]
  return [
    `Samsa is ${where} (${startupMs} ms), data in ${foldersOf(config)}`,
    ...(security?.describe() ?? []),
    ...(address === undefined ? [] : attempts),
    ...watched,
    '',
    'Ctrl-C stops it; the data stays.',
    '',
  ].join('\n')
}
