import { parseInitialControllers, type StaticConfig } from '@samsa/broker'
import { type FormatStorageOptions, needsClusterId } from '@samsa/broker/server'
import { scramUserOf } from './add-scram.ts'
import { CommandError } from './command-error.ts'
import { levelsOf, METADATA_VERSION } from './feature-levels.ts'
import { flag, type Option, text, texts, type ValuesOf } from './frame/option.ts'
import { UsageError } from './frame/usage-error.ts'

/** What a new cluster begins with, as kafka-storage format takes it. */
// An interface would not count as a record of options.
export type FormatOptions = {
  readonly standalone: Option<boolean>
  readonly 'initial-controllers': Option<string | undefined>
  readonly 'no-initial-controllers': Option<boolean>
  readonly 'release-version': Option<string | undefined>
  readonly feature: Option<readonly string[]>
  readonly 'add-scram': Option<readonly string[]>
}

export const formatOptions: FormatOptions = {
  standalone: flag({ short: 's', about: 'this controller is the only voter of a new quorum' }),
  'initial-controllers': text({
    short: 'I',
    value: 'LIST',
    about: 'the voters of a new quorum, id@host:port:directory each; the same for all nodes',
  }),
  'no-initial-controllers': flag({
    short: 'N',
    about: 'the quorum is found at controller.quorum.bootstrap.servers',
  }),
  'release-version': text({
    short: 'r',
    value: 'VERSION',
    about: 'the release of Kafka whose metadata.version a new cluster has',
    without: 'the newest',
  }),
  feature: texts({
    short: 'f',
    value: 'NAME=LEVEL',
    about: 'level of another feature in a new cluster',
  }),
  'add-scram': texts({
    short: 'S',
    value: 'USER',
    about: "a user of a new cluster: 'SCRAM-SHA-512=[name=alice,password=secret]', one a line",
    environment: ['SAMSA_ADD_SCRAM'],
  }),
}

type Formatting = Pick<
  FormatStorageOptions,
  'features' | 'initialQuorum' | 'metadataVersion' | 'scramUsers'
>

/** Throws `UsageError`. */
export function formattingOf(given: ValuesOf<FormatOptions>): Formatting {
  const features = levelsOf(given['release-version'], given.feature)
  const metadataVersion = features.get(METADATA_VERSION)
  features.delete(METADATA_VERSION)
  return {
    features,
    initialQuorum: quorumOf(given),
    metadataVersion,
    scramUsers: given['add-scram']
      .flatMap((lines) => lines.split(/(?<=\])\s*\n(?=\s*SCRAM-)/))
      .map(scramUserOf),
  }
}

/** For a command without `--cluster-id`. Rejects with `CommandError` where a fresh id would keep the node from the others. */
export async function ensureClusterKnown(
  config: StaticConfig,
  { initialQuorum }: Formatting,
): Promise<void> {
  if (!(await needsClusterId(config, initialQuorum))) return
  throw new CommandError(
    `node ${config.nodeId} is new, and one of several. Say with --cluster-id which cluster it is of, the same ` +
      'for all of them; samsa storage random-uuid prints an id.',
  )
}

function quorumOf(given: ValuesOf<FormatOptions>): Formatting['initialQuorum'] {
  const controllers = given['initial-controllers']
  const isFound = given['no-initial-controllers']
  if ([given.standalone, isFound, controllers !== undefined].filter(Boolean).length > 1) {
    throw new UsageError(
      'Only one of --standalone, --initial-controllers and --no-initial-controllers can be meant.',
    )
  }
  if (given.standalone) return 'standalone'
  if (isFound) return 'found'
  if (controllers === undefined) return undefined
  const parsed = parseInitialControllers(controllers)
  if (parsed.ok) return parsed.value
  throw new UsageError(`--initial-controllers: ${parsed.failure}`)
}
