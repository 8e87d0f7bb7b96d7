import type { FeatureDescription } from '@samsa/client'
import { confirmationOptions, confirmOrThrow } from '../admin/confirm.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../broker-options.ts'
import { parseFeatureLevels, METADATA_VERSION } from '../feature-levels.ts'
import { command, ExitCode, type Command, type CommandInput } from '../frame/command.ts'
import { text, texts, type ValuesOf } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, number, object, string } from '../frame/shape.ts'
import { UsageError } from '../frame/usage-error.ts'

const json = list(
  'features that were changed, or would be with --dry-run',
  object('', {
    name: string('', 'metadata.version'),
    levelBefore: number('', 27),
    level: number('', 30),
  }),
)

type Changed = (typeof json)['example'][number]

const levelOptions = {
  'release-version': text({
    short: 'r',
    value: 'VERSION',
    about: 'set metadata.version to the level of the given Kafka release',
  }),
  feature: texts({
    short: 'f',
    value: 'NAME=LEVEL',
    about: 'set the level of a feature, such as eligible.leader.replicas.version',
  }),
  ...confirmationOptions,
  ...outputOption,
  ...brokerOptions,
}

export const clusterUpgradeCommand: Command = command({
  options: levelOptions,
  notes: `Without --release-version or --feature, raises metadata.version to the highest level of the responding broker.
Every registered node must support the level. Most upgrades cannot be undone, so on a terminal the command asks for
confirmation.`,
  examples: [
    { line: 'samsa cluster upgrade' },
    { line: 'samsa cluster upgrade --feature kraft.version=1' },
  ],
  json,
  run: (given) => run(given, false),
})

export const clusterDowngradeCommand: Command = command({
  options: levelOptions,
  notes:
    'metadata.version cannot go below a level that changed the metadata records. kraft.version cannot be downgraded.',
  examples: [{ line: 'samsa cluster downgrade --feature eligible.leader.replicas.version=0' }],
  json,
  run: (given) => run(given, true),
})

async function run(
  { options, terminal }: CommandInput<unknown, ValuesOf<typeof levelOptions>>,
  isDowngrade: boolean,
): Promise<number> {
  const wanted = parseFeatureLevels(options['release-version'], options.feature)
  if (isDowngrade && wanted.size === 0) {
    throw new UsageError('specify what to downgrade: --release-version or --feature.')
  }
  const validateOnly = options['dry-run']
  const changed = await withAdmin(terminal, options, async (admin) => {
    const changes = planChanges(wanted, await admin.describeFeatures())
    if (changes.length === 0) return changes
    const updates = changes.map(({ name, level }) => ({ name, level, isDowngrade }))
    await admin.updateFeatures(updates, { validateOnly: true })
    if (validateOnly) return changes
    await confirmOrThrow(terminal, `Change ${changes.map(changeText).join(', ')}?`, options.yes)
    await admin.updateFeatures(updates)
    return changes
  })
  const done = validateOnly ? 'Would change' : 'Changed'
  await show(terminal, options.output, json, changed, (all) =>
    all.length === 0
      ? 'Nothing to change.\n'
      : all.map((change) => `${done} ${changeText(change)}.\n`).join(''),
  )
  return ExitCode.done
}

function planChanges(
  wanted: ReadonlyMap<string, number>,
  features: readonly FeatureDescription[],
): readonly Changed[] {
  const known = new Map(features.map((feature) => [feature.name, feature]))
  const newest = [METADATA_VERSION, known.get(METADATA_VERSION)?.levelMax ?? 0] as const
  return (wanted.size === 0 ? [newest] : [...wanted])
    .map(([name, level]) => ({ name, levelBefore: known.get(name)?.level ?? 0, level }))
    .filter(({ name, level, levelBefore }) => level !== levelBefore || !known.has(name))
}

function changeText({ name, levelBefore, level }: Changed): string {
  return `${name} from ${levelBefore} to ${level}`
}
