import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { BrokerError, inHashOrder, javaHash } from '@samsa/base'
import type { StaticConfig } from '@samsa/broker'
import { formatStorage, randomUuid, supportedFeatures } from '@samsa/broker/server'
import { CommandError } from '../../frame/command-error.ts'
import { parseFormatOptions } from '../../node/format-options.ts'
import { ExitCode } from '../../frame/exit-code.ts'
import { loadConfigOrThrow } from '../../node/load-config.ts'
import { readClientProperties } from '../connect-tool.ts'
import type { ToolOption } from '../tool-args.ts'
import type { Tool, ToolContext } from '../tool.ts'
import {
  buildLookUpSubcommands,
  defaultLevelsAt,
  LATEST_RELEASE,
  METADATA_VERSION,
  parseFeatureLevel,
  parseRelease,
  printDependencies,
  printVersionMapping,
  releaseNameOf,
} from './kafka-releases.ts'
import { readServerProperties } from './server-properties.ts'

type Formatting = ReturnType<typeof parseFormatOptions>
type MetaProperties = ReadonlyMap<string, string>

const configOption: ToolOption = {
  value: 'FILE',
  about: "the node's server.properties",
  aliases: ['c'],
  isRequired: true,
}

export const storageTool: Tool = {
  about: "format or describe a node's log directories",
  parser: 'argparse4j',
  readsArgumentFiles: true,
  options: {},
  subcommands: {
    info: { about: 'describe the log directories', options: { config: configOption } },
    format: {
      about: 'format the log directories',
      options: {
        config: configOption,
        'cluster-id': { value: 'ID', about: 'the cluster ID', aliases: ['t'], isRequired: true },
        'add-scram': {
          value: 'USER',
          about: "add a SCRAM user: 'SCRAM-SHA-512=[name=alice,password=secret]'; may be repeated",
          aliases: ['S'],
        },
        'ignore-formatted': {
          about: 'skip log directories that are already formatted',
          aliases: ['g'],
        },
        'release-version': {
          value: 'VERSION',
          about: 'the Kafka release whose feature levels the cluster starts with',
          aliases: ['r'],
        },
        feature: {
          value: 'NAME=LEVEL',
          about: 'the initial level of a feature; may be repeated',
          aliases: ['f'],
        },
        standalone: {
          about: 'make this controller the only voter of a new KRaft quorum',
          aliases: ['s'],
          group: 'quorum',
        },
        'no-initial-controllers': {
          about: 'find the KRaft quorum through controller.quorum.bootstrap.servers',
          aliases: ['N'],
          group: 'quorum',
        },
        'initial-controllers': {
          value: 'LIST',
          about: 'the voters of a new KRaft quorum, each as id@host:port:directory',
          aliases: ['I'],
          group: 'quorum',
        },
      },
    },
    ...buildLookUpSubcommands(true),
    'random-uuid': { about: 'print a random cluster ID', options: {} },
  },

  async run(context) {
    const { args, print } = context
    if (args.subcommand === 'random-uuid') print(randomUuid())
    else if (args.subcommand === 'version-mapping') printVersionMapping(context)
    else if (args.subcommand === 'feature-dependencies') printDependencies(context)
    else {
      const path = args.text('config')!
      const config = loadConfigOrThrow(
        { ...(await readServerProperties(path)), isForStorage: true },
        path,
      )
      if (args.subcommand === 'info') return printInfo(context, config)
      await format(context, config)
    }
    return ExitCode.done
  },
}

/** Returns the `meta.properties` of each directory, sorted by path; undefined if the directory is not formatted. */
async function readDirectories({
  logDirs,
  metadataLogDir,
}: StaticConfig): Promise<ReadonlyMap<string, MetaProperties | undefined>> {
  const found = new Map<string, MetaProperties | undefined>()
  for (const directory of [...logDirs, metadataLogDir].sort()) {
    const path = join(directory, 'meta.properties')
    found.set(directory, existsSync(path) ? await readClientProperties(path) : undefined)
  }
  return found
}

async function printInfo({ print }: ToolContext, config: StaticConfig): Promise<number> {
  const [found, problems]: [string[], string[]] = [[], []]
  let first: MetaProperties | undefined
  for (const [path, meta] of await readDirectories(config)) {
    if (!existsSync(path)) problems.push(`${path} does not exist`)
    else if (!statSync(path).isDirectory()) problems.push(`${path} is not a directory`)
    else {
      found.push(path)
      first ??= meta
      if (meta === undefined) problems.push(`${path} is not formatted.`)
      else if (meta.get('cluster.id') !== first!.get('cluster.id'))
        problems.push('Mismatched cluster IDs between storage directories.')
      else if (meta.get('node.id') !== first!.get('node.id'))
        problems.push('Mismatched node IDs between storage directories.')
    }
  }
  if (first !== undefined && (first.get('version') ?? '0') === '0') {
    problems.push(
      'The kafka configuration file appears to be for a cluster in KRaft mode, but the directories are formatted for legacy mode.',
    )
  }
  const printList = (one: string, several: string, items: readonly string[]): void => {
    if (items.length > 0)
      print(`Found ${items.length === 1 ? one : several}:\n  ${items.join('\n  ')}\n`)
  }
  printList('log directory', 'log directories', found)
  if (first !== undefined) {
    print(
      `Found metadata: {${[...first]
        .map(([key, value]) => `${key}=${value}`)
        .sort()
        .join(', ')}}\n`,
    )
  }
  printList('problem', 'problems', problems)
  return problems.length === 0 ? ExitCode.done : ExitCode.failed
}

async function format(context: ToolContext, config: StaticConfig): Promise<void> {
  const { args, print } = context
  const formatting = parseFormatting(context, config)
  const clusterId = args.text('cluster-id')!
  const ignoreFormatted = args.has('ignore-formatted')
  for (const [path, meta] of await readDirectories(config)) {
    if (meta === undefined) continue
    const storedId = meta.get('cluster.id') ?? clusterId
    if (storedId !== clusterId) {
      throw new CommandError(
        `Invalid cluster.id in: ${join(path, 'meta.properties')}. Expected ${clusterId}, but read ${storedId}`,
      )
    }
    if (ignoreFormatted) continue
    throw new CommandError(
      `Log directory ${path} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
    )
  }
  const { formatted, away = [] } = await formatStorage({
    config,
    clusterId,
    ignoreFormatted,
    ...formatting,
  }).catch((error: unknown) => {
    throw error instanceof BrokerError ? new CommandError(error.message, { cause: error }) : error
  })
  for (const path of away) print(`I/O error trying to read log directory ${path}. Ignoring...`)
  if (formatted.length === 0) return print('All of the log directories are already formatted.')
  const metadataVersion = formatting.metadataVersion ?? parseRelease(LATEST_RELEASE)
  print(`Bootstrap metadata: ${describeBootstrap(metadataVersion, formatting)}`)
  for (const path of inHashOrder(formatted, javaHash)) {
    const kind =
      path === config.metadataLogDir
        ? describeMetadataDirectory(config, formatting)
        : 'data directory'
    print(`Formatting ${kind} ${path} with ${METADATA_VERSION} ${releaseNameOf(metadataVersion)!}.`)
  }
}

function parseFormatting({ args }: ToolContext, config: StaticConfig): Formatting {
  const formatting = parseFormatOptions({
    standalone: args.has('standalone'),
    'initial-controllers': args.text('initial-controllers'),
    'no-initial-controllers': args.has('no-initial-controllers'),
    'release-version': args.text('release-version'),
    feature: args.all('feature').map((text) => parseFeatureLevel(text).join('=')),
    'add-scram': args.all('add-scram'),
  })
  const isDynamic = config.quorumVoters.length === 0
  if (isDynamic && args.has('standalone') && !config.isController) {
    throw new CommandError('You can only use --standalone on a controller.')
  }
  // `samsa storage format` would make such a controller the only voter. Apache Kafka's tool never assumes that.
  if (isDynamic && config.isController && formatting.initialQuorum === undefined) {
    throw new CommandError(
      'Because controller.quorum.voters is not set on this controller, you must specify one of the following: --standalone, --initial-controllers, or --no-initial-controllers.',
    )
  }
  return formatting
}

/** Lists the feature records that were written. SCRAM records are left out, because they hold credentials. */
function describeBootstrap(
  metadataVersion: number,
  { features = new Map<string, number>() }: Formatting,
): string {
  const others = [...new Map([...defaultLevelsAt(metadataVersion), ...features])]
    .filter(
      ([name, level]) =>
        level > 0 && name !== 'kraft.version' && supportedFeatures.some((it) => it.name === name),
    )
    .sort(([one], [other]) => (one < other ? -1 : 1))
  const records = [[METADATA_VERSION, metadataVersion] as const, ...others].map(
    ([name, level]) =>
      `ApiMessageAndVersion(FeatureLevelRecord(name='${name}', featureLevel=${level}) at version 0)`,
  )
  return `BootstrapMetadata(records=[${records.join(', ')}], metadataVersionLevel=${metadataVersion}, source=format command)`
}

function describeMetadataDirectory(
  { nodeId }: StaticConfig,
  { initialQuorum = 'found' }: Formatting,
): string {
  if (initialQuorum === 'found') return 'metadata directory'
  const isVoter = initialQuorum === 'standalone' || initialQuorum.some(({ id }) => id === nodeId)
  return isVoter ? 'dynamic metadata voter directory' : 'dynamic metadata directory'
}
