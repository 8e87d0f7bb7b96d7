import { parseInitialControllers, type StaticConfig } from '@samsa/broker'
import { type FormatStorageOptions, needsClusterId } from '@samsa/broker/server'
import { parseScramUser } from './add-scram.ts'
import { CommandError } from '../frame/command-error.ts'
import { parseFeatureLevels, METADATA_VERSION } from './feature-levels.ts'
import { flag, type Option, text, texts, type ValuesOf } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'

/** Options for the initial state of a new cluster, as in `kafka-storage format`. */
// Declared as a type alias because TypeScript does not accept an interface where the `OptionMap` type is expected.
export type FormatOptions = {
  readonly standalone: Option<boolean>
  readonly 'initial-controllers': Option<string | undefined>
  readonly 'no-initial-controllers': Option<boolean>
  readonly 'release-version': Option<string | undefined>
  readonly feature: Option<readonly string[]>
  readonly 'add-scram': Option<readonly string[]>
}

export const formatOptions: FormatOptions = {
  standalone: flag({
    short: 's',
    about: 'make this controller the only voter of a new KRaft quorum',
  }),
  'initial-controllers': text({
    short: 'I',
    value: 'LIST',
    about:
      'the voters of a new KRaft quorum, each as id@host:port:directory; must be the same on all nodes',
  }),
  'no-initial-controllers': flag({
    short: 'N',
    about:
      'specify no voters; the node finds the KRaft quorum through controller.quorum.bootstrap.servers',
  }),
  'release-version': text({
    short: 'r',
    value: 'VERSION',
    about: 'the Kafka release whose metadata.version a new cluster starts with',
    without: 'the latest',
  }),
  feature: texts({
    short: 'f',
    value: 'NAME=LEVEL',
    about: 'initial level of a feature in a new cluster, such as kraft.version=1',
  }),
  'add-scram': texts({
    short: 'S',
    value: 'USER',
    about:
      "add a SCRAM user to a new cluster, one per line: 'SCRAM-SHA-512=[name=alice,password=secret]'",
    environment: ['SAMSA_ADD_SCRAM'],
  }),
}

type Formatting = Pick<
  FormatStorageOptions,
  'features' | 'initialQuorum' | 'metadataVersion' | 'scramUsers'
>

/** Parses the values of `formatOptions`. Throws `UsageError`. */
export function parseFormatOptions(given: ValuesOf<FormatOptions>): Formatting {
  const features = parseFeatureLevels(given['release-version'], given.feature)
  const metadataVersion = features.get(METADATA_VERSION)
  features.delete(METADATA_VERSION)
  return {
    features,
    initialQuorum: parseInitialQuorum(given),
    metadataVersion,
    scramUsers: given['add-scram']
      .flatMap((lines) => lines.split(/(?<=\])\s*\n(?=\s*SCRAM-)/))
      .map(parseScramUser),
  }
}

/**
 * Rejects with `CommandError` if the node needs an explicit `--cluster-id`, because a random one would keep it from
 * joining the other nodes.
 */
export async function ensureClusterIdOptional(
  config: StaticConfig,
  { initialQuorum }: Formatting,
): Promise<void> {
  if (!(await needsClusterId(config, initialQuorum))) return
  throw new CommandError(
    `node ${config.nodeId} is not formatted, and a multi-node cluster needs --cluster-id, the same on all ` +
      'nodes. Generate an ID with "samsa storage random-uuid".',
  )
}

function parseInitialQuorum(given: ValuesOf<FormatOptions>): Formatting['initialQuorum'] {
  const controllers = given['initial-controllers']
  const isFound = given['no-initial-controllers']
  if ([given.standalone, isFound, controllers !== undefined].filter(Boolean).length > 1) {
    throw new UsageError(
      'Specify only one of --standalone, --initial-controllers and --no-initial-controllers.',
    )
  }
  if (given.standalone) return 'standalone'
  if (isFound) return 'found'
  if (controllers === undefined) return undefined
  const parsed = parseInitialControllers(controllers)
  if (parsed.ok) return parsed.value
  throw new UsageError(`--initial-controllers: ${parsed.failure}`)
}
