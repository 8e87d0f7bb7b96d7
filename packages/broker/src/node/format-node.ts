import type { Doors } from '@samsa/base'
import type { BatchTools } from '@samsa/protocol'
import type { StaticConfig } from '@samsa/config'
import {
  formatDirectories,
  type FormatOptions,
  type FormatResult,
  lookAtDirectory,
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
  /** A fresh one by default. */
  readonly clusterId?: string | undefined
  readonly ignoresFormatted?: boolean
  /** By default who could be meant; see `initialVotersOf`. */
  readonly initialQuorum?: InitialQuorum | undefined
  /** By default the newest that this release has. */
  readonly metadataVersion?: number | undefined
  /** Levels of other features, instead of those that go with the `metadata.version`. */
  readonly features?: ReadonlyMap<string, number>
  /** Told what is going to be formatted, before anything is written; may refuse it. */
  readonly prepare?: ((paths: readonly string[]) => Promise<void>) | undefined
}

/** Formats the directories that a configuration names, on doors that are passed in. */
export async function formatNode(options: FormatNodeOptions): Promise<FormatResult> {
  const { doors, metadataVersion = METADATA_VERSION_MAX, tools } = options
  const config = await locateDirectories(doors.disk, options.config)
  const { metadataDirectory, isChosen, hasOtherVoters, givenUp } = metadataSettingsOf(config)
  // Who votes was settled then: `--format` at every start needs no more options.
  const isFormatted = (await lookAtDirectory(doors.disk, metadataDirectory)).meta !== null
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
