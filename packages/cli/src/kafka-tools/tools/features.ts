import type { Address } from '@samsa/base'
import type { Admin, FeatureUpdate } from '@samsa/client'
import { CommandError } from '../../frame/command-error.ts'
import { ExitCode } from '../../frame/exit-code.ts'
import {
  bootstrapControllerOption,
  bootstrapServerOption,
  commandConfigOption,
  withToolAdmin,
} from '../connect-tool.ts'
import { illegalArgument, toJavaException } from '../java-exception.ts'
import { formatAsJava } from '../java-text.ts'
import type { ToolOptions } from '../tool-args.ts'
import type { Tool, ToolContext } from '../tool.ts'
import {
  buildLookUpSubcommands,
  defaultLevelsAt,
  METADATA_VERSION,
  parseFeatureLevel,
  parseRelease,
  printDependencies,
  printVersionMapping,
  releaseNameOf,
} from './kafka-releases.ts'

const dryRun = { about: 'validate the change without making it' }
const unsafe = { about: 'downgrade even if metadata would be lost' }
const levelOptions: ToolOptions = {
  metadata: { value: 'VERSION', about: 'deprecated: set only metadata.version to this release' },
  'release-version': {
    value: 'VERSION',
    about: 'set all features to the defaults of this release',
  },
  feature: { value: 'NAME=LEVEL', about: 'set the level of a feature; may be repeated' },
  'dry-run': dryRun,
}

export const featuresTool: Tool = {
  about: "describe or change a cluster's feature levels",
  parser: 'argparse4j',
  options: {
    'bootstrap-server': { ...bootstrapServerOption, group: 'bootstrap' },
    'bootstrap-controller': { ...bootstrapControllerOption, group: 'bootstrap' },
    'command-config': commandConfigOption,
  },
  subcommands: {
    describe: {
      about: 'print the supported and finalized feature levels',
      options: { 'node-id': { value: 'ID', about: 'the node to query', type: 'Integer' } },
    },
    upgrade: { about: 'raise feature levels', options: levelOptions },
    downgrade: { about: 'lower feature levels', options: { ...levelOptions, unsafe } },
    disable: {
      about: 'lower features to level 0',
      options: {
        feature: { value: 'NAME', about: 'a feature to disable; may be repeated' },
        unsafe,
        'dry-run': dryRun,
      },
    },
    ...buildLookUpSubcommands(false),
  },

  async run(context) {
    const { subcommand } = context.args
    if (subcommand === 'version-mapping') printVersionMapping(context)
    else if (subcommand === 'feature-dependencies') printDependencies(context)
    else if (subcommand === 'describe') await describe(context)
    else await update(context, subcommand!)
    return ExitCode.done
  },
}

async function describe(context: ToolContext): Promise<void> {
  const { args, print } = context
  const nodeId = args.number('node-id')
  if (nodeId !== undefined && nodeId < 0)
    throw illegalArgument(`Invalid node id ${nodeId}: must be non-negative.`)
  const { features, featuresEpoch } = await withToolAdmin(
    context,
    { call: 'describeFeatures' },
    async (admin) =>
      admin.describeVersions(
        nodeId === undefined
          ? undefined
          : await findNode(admin, nodeId, args.has('bootstrap-controller')),
      ),
  )
  const format =
    'Feature: %-40s  SupportedMinVersion: %-15s  SupportedMaxVersion: %-15s  FinalizedVersionLevel: %-15s  Epoch: %s'
  for (const { name, level, levelMin, levelMax } of features) {
    const levels = [levelMin, levelMax, level].map((it) =>
      name === METADATA_VERSION ? (releaseNameOf(it) ?? `UNKNOWN ${it}`) : it,
    )
    print(formatAsJava(format, name, ...levels, featuresEpoch < 0 ? '-' : featuresEpoch))
  }
}

async function findNode(admin: Admin, nodeId: number, listsControllers: boolean): Promise<Address> {
  const { brokers } = await admin.describeCluster({ listsControllers })
  const node = brokers.find((it) => it.nodeId === nodeId)
  if (node !== undefined) return { host: node.host, port: node.port }
  const ids = brokers.map((it) => it.nodeId).join(', ')
  throw new CommandError(
    `Node ${nodeId} is not among the available ${listsControllers ? 'controllers' : 'brokers'}: ${ids}.`,
  )
}

async function update(context: ToolContext, verb: string): Promise<void> {
  const { args, print } = context
  const updates = toUpdates(chooseLevels(context, verb), verb, args.has('unsafe'))
  const validateOnly = args.has('dry-run')
  const outcomes = await withToolAdmin(context, { call: 'updateFeatures' }, (admin) =>
    admin.updateEachFeature(updates, { validateOnly }),
  )
  for (const { name, level } of updates) {
    const outcome = outcomes.get(name)!
    const target = verb === 'disable' ? '' : ` to ${level}`
    if (outcome.ok) print(`${name} ${validateOnly ? 'can be' : 'was'} ${verb}d${target}.`)
    else {
      const { message } = toJavaException(outcome.failure)
      print(`${validateOnly ? 'Can' : 'Could'} not ${verb} ${name}${target}. ${message}`)
    }
  }
  const failed = [...outcomes.values()].filter(({ ok }) => !ok).length
  if (failed > 0) throw new CommandError(`${failed} out of ${updates.length} operation(s) failed.`)
}

type Level = readonly [name: string, level: number]

function chooseLevels({ args, print }: ToolContext, verb: string): readonly Level[] {
  if (verb === 'disable') return args.all('feature').map((name) => [name, 0])
  const [release, metadata] = [args.text('release-version'), args.text('metadata')]
  if (release !== undefined) {
    if (metadata !== undefined || args.has('feature')) {
      throw new CommandError('Can not specify `release-version` with other feature flags.')
    }
    const metadataVersion = parseRelease(release)
    const others = [...defaultLevelsAt(metadataVersion)].filter(
      ([, level]) => verb !== 'upgrade' || level > 0,
    )
    return [[METADATA_VERSION, metadataVersion], ...others]
  }
  if (metadata === undefined) return args.all('feature').map(parseFeatureLevel)
  print(' `metadata` flag is deprecated and may be removed in a future release.')
  return [[METADATA_VERSION, parseRelease(metadata)], ...args.all('feature').map(parseFeatureLevel)]
}

/** Validates the levels, and sorts them by name. */
function toUpdates(
  levels: readonly Level[],
  verb: string,
  isUnsafe: boolean,
): readonly FeatureUpdate[] {
  if (levels.length === 0)
    throw new CommandError(`You must specify at least one feature to ${verb}`)
  const isDowngrade = verb !== 'upgrade'
  const updates = new Map<string, FeatureUpdate>()
  for (const [name, level] of levels) {
    if (level === 0 && !isDowngrade) {
      throw illegalArgument(
        'The upgradeType flag should be set to SAFE_DOWNGRADE or UNSAFE_DOWNGRADE when the provided maxVersionLevel:0 is < 1.',
      )
    }
    if (level < 0) throw illegalArgument('Cannot specify a negative version level.')
    if (name.trim() === '') throw illegalArgument('Provided feature can not be empty.')
    if (updates.has(name)) throw new CommandError(`Feature ${name} was specified more than once.`)
    updates.set(name, { name, level, isDowngrade, isUnsafe })
  }
  return [...updates.values()].sort((one, other) => (one.name < other.name ? -1 : 1))
}
