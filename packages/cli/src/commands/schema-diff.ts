import { escapeUnprintable } from '@samsa/base'
import { CommandError } from '../frame/command-error.ts'
import { command, type Command, ExitCode } from '../frame/command.ts'
import { optionalWord, word } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { boolean, object, string } from '../frame/shape.ts'
import { UsageError } from '../frame/usage-error.ts'
import { conflictsShape, formatConflicts } from '../schemas/conflicts.ts'
import { diffLines } from '@samsa/serde/diff-lines'
import type { LoadedSchema } from '../schemas/load-schema.ts'
import {
  type FileArgs,
  fileOptions,
  parseSubjectVersion,
  registryOptions,
} from '../schemas/options.ts'
import type { SchemaRegistry } from '../schemas/schema-registry.ts'
import { withRegistry } from '../schemas/with-registry.ts'

const json = object('', {
  old: string('', 'version 1 of orders-value'),
  new: string('', 'order.avsc'),
  diff: string('the changed lines in unified format; empty if there are none', '--- version 1 of…'),
  isBackwardCompatible: boolean('', false),
  isForwardCompatible: boolean('', true),
  conflicts: conflictsShape,
})

export const schemaDiffCommand: Command = command({
  words: {
    old: word('OLD', 'a file or SUBJECT[:VERSION]', { completes: 'file' }),
    new: optionalWord('NEW', 'the same; without it, OLD is compared with the version before it', {
      completes: 'file',
    }),
  },
  options: { ...outputOption, ...fileOptions, ...registryOptions },
  notes: `Layout is ignored, and so are Protobuf's comments. Changes in references are shown too. The exit code is 0 even if the
schemas differ: use "samsa schema check" in CI.`,
  examples: [
    { line: 'samsa schema diff orders-value', about: 'what the latest version has changed' },
    { line: 'samsa schema diff orders-value order.avsc' },
    { line: 'samsa schema diff orders-value:1 orders-value:3' },
  ],
  json,

  async run({ words, options, terminal }) {
    const { compareSchemas } = await import('../schemas/check-schema.ts')
    const result = await withRegistry(options, async (registry) => {
      const [old, proposed, subject] = await loadBoth(registry, words.old, words.new, options)
      const policy = subject === undefined ? 'STRICT' : (await registry.getRules(subject)).policy
      const conflicts = compareSchemas(proposed, old, { level: 'FULL', policy })
      return {
        old: old.label,
        new: proposed.label,
        diff: await diffSchemas(old, proposed),
        isBackwardCompatible: conflicts.every(({ direction }) => direction !== 'backward'),
        isForwardCompatible: conflicts.every(({ direction }) => direction !== 'forward'),
        conflicts,
      }
    })
    await show(terminal, options.output, json, result, ({ diff, conflicts, ...facts }) => {
      if (diff === '') return 'The schemas are the same.\n'
      const [backward, forward] = [facts.isBackwardCompatible, facts.isForwardCompatible]
      const summary =
        backward === forward
          ? `${backward ? 'backward and' : 'neither backward nor'} forward compatible`
          : `${backward ? 'backward' : 'forward'} compatible, but not ${backward ? 'forward' : 'backward'}`
      return `${diff}\nThe change is ${summary}.\n${conflicts.length > 0 ? `\n${formatConflicts(conflicts)}` : ''}`
    })
    return ExitCode.done
  },
})

/** Returns the earlier schema, the later one, and the subject whose policy applies, if either is from the registry. */
async function loadBoth(
  registry: SchemaRegistry,
  first: string,
  second: string | undefined,
  given: FileArgs,
): Promise<readonly [LoadedSchema, LoadedSchema, string | undefined]> {
  const { isFileName, loadFileOrVersion, loadVersion } = await import('../schemas/load-schema.ts')
  if (second !== undefined) {
    const named = [first, second].find((name) => !isFileName(name))
    const { inOwnTree } = await import('../schemas/earlier-files.ts')
    return [
      await loadFileOrVersion(registry, first, inOwnTree(given, first, second)),
      await loadFileOrVersion(registry, second, inOwnTree(given, second, first)),
      named && parseSubjectVersion(named).subject,
    ]
  }
  if (isFileName(first)) throw new UsageError(`NEW is missing, because ${first} names a file.`)
  const { subject, version } = await registry.getVersion(parseSubjectVersion(first))
  const previous = (await registry.listVersions(subject, false)).findLast((each) => each < version)
  if (previous === undefined)
    throw new CommandError(
      `${subject} has no version before ${version}. Name a file to compare it with.`,
    )
  return [
    await loadVersion(registry, { subject, version: previous }),
    await loadVersion(registry, { subject, version }),
    subject,
  ]
}

async function diffSchemas(old: LoadedSchema, proposed: LoadedSchema): Promise<string> {
  const [{ formatSchema }, { listStoredTexts }] = await Promise.all([
    import('@samsa/serde/format-schema'),
    import('../schemas/load-schema.ts'),
  ])
  const [before, after] = [listStoredTexts(old), listStoredTexts(proposed)]
  return [...new Set([...before.keys(), ...after.keys()])]
    .map((name) => {
      const lay = ({ source }: LoadedSchema, text: string | undefined): string =>
        text === undefined ? '' : formatSchema(source.format, text)
      const title = ({ label }: LoadedSchema): string =>
        escapeUnprintable(name ? `${name} in ${label}` : label)
      const hunks = diffLines(lay(old, before.get(name)), lay(proposed, after.get(name)))
      return hunks && `--- ${title(old)}\n+++ ${title(proposed)}\n${hunks}`
    })
    .join('')
}
