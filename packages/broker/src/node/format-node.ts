import type { Doors } from '@samsa/base'
import type { BatchTools } from '@samsa/protocol'
import type { StaticConfig } from '@samsa/config'
import {
  formatDirectories,
  type FormatOptions,
  type FormatResult,
  inspectLogDirectory,
  METADATA_VERSION_MAX,
} from '@samsa/metadata'
import { directoriesOf, metadataSettingsOf } from './directory-settings.ts'
import { initialLevels } from './initial-levels.ts'
import { type InitialQuorum, initialVotersOf } from './initial-quorum.ts'
import { locateDirectories } from './locate-directories.ts'

export interface FormatNodeOptions extends Pick<FormatOptions, 'scramUsers'> {
  readonly config: StaticConfig
  readonly doors: Pick<Doors, 'disk' | 'clock' | 'random'>
  readonly tools: BatchTools
  /** The cluster ID. Defaults to a random one. */
  readonly clusterId?: string | undefined
  readonly ignoresFormatted?: boolean
  /** The initial KRaft voters. By default they are inferred from the configuration; see `initialVotersOf`. */
  readonly initialQuorum?: InitialQuorum | undefined
  /** The initial `metadata.version`. Defaults to the newest that this release supports. */
  readonly metadataVersion?: number | undefined
  /** Feature levels that override the defaults of the `metadata.version`. */
  readonly features?: ReadonlyMap<string, number>
  /** Called with the directories to be formatted, before anything is written. It can reject to abort formatting. */
  readonly prepare?: ((paths: readonly string[]) => Promise<void>) | undefined
}

/** Formats the log directories named in a configuration, using the given I/O interfaces. */
export async function formatNode(options: FormatNodeOptions): Promise<FormatResult> {
  const { doors, metadataVersion = METADATA_VERSION_MAX, tools } = options
  const config = await locateDirectories(doors.disk, options.config)
  const { metadataDirectory, isChosen, hasOtherVoters, givenUp } = metadataSettingsOf(config)
  // A node that is already formatted has its KRaft voters on disk, so `--format` on later starts needs no quorum
  // options.
  const isFormatted = (await inspectLogDirectory(doors.disk, metadataDirectory)).meta !== null
  return formatDirectories({
    disk: doors.disk,
    clock: doors.clock,
    random: doors.random,
    tools,
    directories: directoriesOf(config),
    metadataDirectory,
    isMetadataChosen: isChosen,
    clusterId: options.clusterId ?? doors.random.uuid(),
    nodeId: config.nodeId,
    metadataVersion,
    features: initialLevels(config, metadataVersion, options.features ?? new Map()),
    scramUsers: options.scramUsers,
    initialVoters: initialVotersOf(
      config,
      options.initialQuorum ?? (isFormatted ? 'found' : undefined),
    ),
    ignoresFormatted: options.ignoresFormatted ?? false,
    hasOtherVoters,
    givenUp,
    ...(options.prepare && { prepare: options.prepare }),
  })
}
