import { existsSync } from 'node:fs'
import { escapeUnprintable } from '@samsa/base'
import { confirmationOptions } from '../admin/confirm.ts'
import { CommandError } from '../frame/command-error.ts'
import { command, type Command, ExitCode } from '../frame/command.ts'
import { flag, word } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { boolean, list, nullable, number, object, string } from '../frame/shape.ts'
import { UsageError } from '../frame/usage-error.ts'
import { formatConflicts, formatWarnings } from '../schemas/conflicts.ts'
import { checkSubject, fileOptions, registryOptions } from '../schemas/options.ts'
import { withRegistry } from '../schemas/with-registry.ts'

const json = list(
  'the imported files, and last FILE',
  object('', {
    file: string('', 'order.avsc'),
    subject: string('', 'orders-value'),
    version: nullable(number('null for a new version with --dry-run', 2)),
    id: nullable(number('the schema ID; null for a new version with --dry-run', 7)),
    isNew: boolean('false if the subject had the schema already', true),
  }),
)

type Registration = (typeof json)['example'][number]

export const schemaRegisterCommand: Command = command({
  words: {
    subject: word(
      'SUBJECT',
      "the subject: TOPIC-value for a topic's values, TOPIC-key for its keys",
    ),
    file: word('FILE', 'an .avsc, .json or .proto file', { completes: 'file' }),
  },
  options: {
    normalize: flag({ about: 'let the registry normalize the schema first' }),
    'dry-run': confirmationOptions['dry-run'],
    ...outputOption,
    ...fileOptions,
    ...registryOptions,
  },
  notes: `Protobuf imports, the files of a $ref, and Avro types from other .avsc files are registered too, each under its own
name as the subject, and become references. All files are checked before the first is registered. A schema that its
subject has already is left as it is.`,
  examples: [
    { line: 'samsa schema register orders-value order.avsc' },
    { line: 'samsa schema register orders-value shop/order.proto -I vendor' },
    { line: 'samsa schema register orders-value order.avsc --reference shop.Address=addresses:2' },
  ],
  json,

  async run({ words: { subject, file }, options, terminal }) {
    if (existsSync(subject) && !existsSync(file)) throw new UsageError('SUBJECT comes before FILE.')
    checkSubject(subject)
    const [{ loadFile }, { checkCandidates, describeCandidate }] = await Promise.all([
      import('../schemas/load-schema.ts'),
      import('../schemas/check-schema.ts'),
    ])
    const { normalize: normalizes, 'dry-run': isDryRun } = options
    const done: Registration[] = []
    const print = (): Promise<void> =>
      show(terminal, options.output, json, done, (all) => all.map(formatRegistration).join(''))
    await withRegistry(options, async (registry) => {
      const schema = await loadFile(registry, file, options, { subject })
      const candidates = await checkCandidates(registry, { schema, subject }, { normalizes })
      const rejected = candidates.find(({ conflicts }) => conflicts.length > 0)
      if (rejected !== undefined) {
        terminal.printMessage(formatConflicts(rejected.conflicts))
        throw new CommandError(
          `${rejected.schema.label} is not compatible with ${rejected.conflicts[0]!.earlier} (${rejected.level}). Nothing was registered.`,
        )
      }
      const { warnings } = candidates.at(-1)!
      if (warnings.length > 0) terminal.printMessage(formatWarnings(warnings))
      const versions = new Map<string, number>()
      for (const each of candidates) {
        const isNew = each.stored === undefined
        const stored =
          isNew && !isDryRun
            ? await registry.register(each.subject, describeCandidate(each, versions)!, normalizes)
            : each.stored
        if (stored !== undefined) versions.set(each.subject, stored.version)
        const { version = null, id = null } = stored ?? {}
        done.push({ file: each.schema.label, subject: each.subject, version, id, isNew })
      }
    }).catch(async (error: unknown) => {
      // Imports that were registered before the failure stay registered.
      if (done.length > 0) await print()
      throw error
    })
    await print()
    return ExitCode.done
  },
})

function formatRegistration({ file, subject, version, id, isNew }: Registration): string {
  const target = `version ${version} of ${subject}, with ID ${id}`
  const known = isNew ? `Registered ${file} as ${target}.` : `${file} is already ${target}.`
  return `${escapeUnprintable(id === null ? `Would register ${file} under ${subject}.` : known)}\n`
}
