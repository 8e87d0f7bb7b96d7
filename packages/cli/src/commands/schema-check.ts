import { escapeUnprintable } from '@samsa/base'
import { command, type Command, ExitCode } from '../frame/command.ts'
import { text, texts, word } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { boolean, keepDocumented, list, nullable, number, object, string } from '../frame/shape.ts'
import { UsageError } from '../frame/usage-error.ts'
import { conflictsShape, formatConflicts } from '../schemas/conflicts.ts'
import {
  checkSubject,
  fileOptions,
  LEVEL_NOTES,
  levelOption,
  policyOption,
  registryOptions,
} from '../schemas/options.ts'
import { withRegistry } from '../schemas/with-registry.ts'

const checkShape = object('', {
  file: string('', 'order.avsc'),
  subject: nullable(string('null without --subject', 'orders-value')),
  level: string('the compatibility level that was checked', 'BACKWARD'),
  version: nullable(number("the subject's version with this schema; null if there is none", 2)),
  conflicts: conflictsShape,
})

const json = object('', {
  isCompatible: boolean('', false),
  checks: list('with --subject the imported files, and last FILE', checkShape),
})

/** One file's result, and what to say about the file if it has no conflicts. */
type Check = (typeof checkShape)['example'] & { readonly summary: string }

export const schemaCheckCommand: Command = command({
  words: { file: word('FILE', 'the new .avsc, .json or .proto file', { completes: 'file' }) },
  options: {
    subject: text({ short: 's', value: 'SUBJECT', about: "compare with this subject's versions" }),
    against: texts({
      value: 'FILE',
      about: 'compare with this earlier file, without a registry; give the oldest first',
      completes: 'file',
    }),
    level: levelOption({
      about: "the compatibility level, instead of the subject's or BACKWARD",
      elsewhere: ['compatibility'],
    }),
    policy: policyOption({
      about: "the policy for JSON Schema, instead of the subject's or STRICT",
    }),
    ...outputOption,
    ...fileOptions,
    ...registryOptions,
  },
  notes: `The exit code is 1 if the schema is invalid or incompatible. Each incompatible change is shown with its field, a value
that breaks, and a fix. Without --subject or --against, the file is only validated. Nothing is registered.

${LEVEL_NOTES}`,
  examples: [
    { line: 'samsa schema check order.avsc --subject orders-value' },
    {
      line: 'samsa schema check order.avsc --against <(git show main:order.avsc) --level FULL',
      about: 'in CI, without a registry',
    },
  ],
  json,

  async run({ words: { file }, options, terminal }) {
    const { subject, against, level = 'BACKWARD', policy = 'STRICT' } = options
    if (subject !== undefined && against.length > 0)
      throw new UsageError('--subject and --against cannot be used together.')
    if (against.length > 1 && !level.endsWith('_TRANSITIVE'))
      throw new UsageError(
        'Several --against files need a transitive --level, such as BACKWARD_TRANSITIVE.',
      )
    if (
      subject === undefined &&
      against.length === 0 &&
      (options.level ?? options.policy) !== undefined
    )
      throw new UsageError('--level and --policy need --subject or --against.')
    if (subject !== undefined) checkSubject(subject)
    const [{ loadFile }, { checkCandidates, findConflicts }] = await Promise.all([
      import('../schemas/load-schema.ts'),
      import('../schemas/check-schema.ts'),
    ])
    const checks = await withRegistry(options, async (registry): Promise<readonly Check[]> => {
      const schema = await loadFile(registry, file, options, { subject })
      if (subject === undefined) {
        const usualFormat = schema.source.format
        const load = (path: string) => loadFile(registry, path, options, { usualFormat })
        const conflicts = await findConflicts(schema, against, load, { level, policy })
        const isAlone = against.length === 0
        const summary = isAlone
          ? 'is a valid schema.'
          : `is compatible with ${against.join(', ')} (${level}).`
        return [
          {
            file,
            subject: null,
            level: isAlone ? 'NONE' : level,
            version: null,
            conflicts,
            summary,
          },
        ]
      }
      const checked = await checkCandidates(registry, { schema, subject }, options)
      const hint = checked.at(-1)!.isSubjectNew ? await registry.suggestSubject(subject) : undefined
      return checked.map((each) => ({
        file: each.schema.label,
        subject: each.subject,
        level: each.level,
        version: each.stored?.version ?? null,
        conflicts: each.conflicts,
        summary: each.isSubjectNew
          ? `would be the first version of ${each.subject}.${hint && each.subject === subject ? ` ${hint}` : ''}`
          : each.stored === undefined
            ? `is compatible with ${each.subject} (${each.level}).`
            : `is already version ${each.stored.version} of ${each.subject}.`,
      }))
    })
    const isCompatible = checks.every(({ conflicts }) => conflicts.length === 0)
    const result = { isCompatible, checks: checks.map((it) => keepDocumented(checkShape, it)) }
    await show(terminal, options.output, json, result, () =>
      checks.map(formatCheck).join('').replace(/\n+$/, '\n'),
    )
    return isCompatible ? ExitCode.done : ExitCode.failed
  },
})

function formatCheck({ file, level, conflicts, summary }: Check): string {
  if (conflicts.length === 0) return `${escapeUnprintable(`${file} ${summary}`)}\n`
  const head = `${file} is not compatible with ${conflicts[0]!.earlier} (${level}).`
  return `${escapeUnprintable(head)}\n\n${formatConflicts(conflicts)}\n`
}
