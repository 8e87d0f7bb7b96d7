import { escapeUnprintable } from '@samsa/base'
import { command, type Command, ExitCode } from '../frame/command.ts'
import { flag, text, texts, type ValuesOf, words } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { boolean, keepDocumented, list, nullable, number, object, string } from '../frame/shape.ts'
import { UsageError } from '../frame/usage-error.ts'
import {
  conflictsShape,
  formatConflicts,
  formatWarnings,
  warningsShape,
} from '../schemas/conflicts.ts'
import type { OpenRevision } from '../schemas/git-revision.ts'
import {
  checkSubject,
  fileOptions,
  LEVEL_NOTES,
  levelOption,
  policyOption,
  registryOptions,
} from '../schemas/options.ts'
import type { SchemaRegistry } from '../schemas/schema-registry.ts'
import { withRegistry } from '../schemas/with-registry.ts'

const checkShape = object('', {
  file: string('', 'order.avsc'),
  subject: nullable(string('null without --subject', 'orders-value')),
  level: string('the compatibility level that was checked', 'BACKWARD'),
  version: nullable(number("the subject's version with this schema; null if there is none", 2)),
  conflicts: conflictsShape,
  warnings: warningsShape,
  sharedImports: list(
    'the files that both sides import, whose changes are not checked',
    string('', 'money.avsc'),
  ),
})

const json = object('', {
  isCompatible: boolean('', false),
  checks: list('with --subject the imported files, and last FILE', checkShape),
})

/** One file's result, and what to say about the file if it has no conflicts. */
type Check = (typeof checkShape)['example'] & { readonly summary: string }

const checkOptions = {
  subject: text({ short: 's', value: 'SUBJECT', about: "compare with this subject's versions" }),
  against: texts({
    value: 'FILE',
    about: 'compare with this earlier file, without a registry; give the oldest first',
    completes: 'file',
  }),
  'against-import-path': texts({
    value: 'DIR',
    about: 'like -I, for the --against files',
    completes: 'folder',
  }),
  'against-revision': texts({
    value: 'REVISION',
    about: 'compare with FILE and its imports in this git revision',
  }),
  'fail-on-warnings': flag({ about: 'also fail if a compatible change alters or rejects values' }),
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
}

type Options = ValuesOf<typeof checkOptions>

export const schemaCheckCommand: Command = command({
  words: { files: words('FILE', 'the new .avsc, .json or .proto files', { completes: 'file' }) },
  options: checkOptions,
  notes: `The exit code is 1 if the schema is invalid or incompatible. Each incompatible change is shown with its field, a value
that breaks, and a fix. With nothing to compare with, the file is only validated. Nothing is registered. An --against file
in another checkout takes its imports from that checkout.

${LEVEL_NOTES}`,
  examples: [
    { line: 'samsa schema check order.avsc --subject orders-value' },
    {
      line: 'samsa schema check schemas/*.avsc --against-revision origin/main --level FULL',
      about: 'in CI, without a registry',
    },
  ],
  json,

  async run({ words: { files }, options, terminal }) {
    validateOptions(options, files)
    const { subject } = options
    const checks = await withRegistry(options, async (registry) => {
      if (subject !== undefined) return checkAgainstSubject(registry, files[0]!, subject, options)
      const { cacheRevisions } = await import('../schemas/git-revision.ts')
      const open = cacheRevisions()
      return Array.fromAsync(files, (file) => checkAgainstFiles(registry, file, options, open))
    })
    const isCompatible = checks.every(({ conflicts }) => conflicts.length === 0)
    const result = { isCompatible, checks: checks.map((it) => keepDocumented(checkShape, it)) }
    await show(terminal, options.output, json, result, () =>
      checks
        .map((check) => formatCheck(check, options))
        .join('')
        .replace(/\n+$/, '\n'),
    )
    // With a revision or with --against-import-path, a shared import is a dependency that has no earlier version.
    const mayShare = options.against.length === 0 || options['against-import-path'].length > 0
    const failsOnWarnings =
      options['fail-on-warnings'] &&
      checks.some((it) => it.warnings.length > 0 || (!mayShare && it.sharedImports.length > 0))
    return isCompatible && !failsOnWarnings ? ExitCode.done : ExitCode.failed
  },
})

function validateOptions(options: Options, files: readonly string[]): void {
  const { subject, against, 'against-revision': revisions, level, policy } = options
  const given = [
    subject !== undefined && '--subject',
    against.length > 0 && '--against',
    revisions.length > 0 && '--against-revision',
  ].filter((name) => name !== false)
  if (given.length > 1) throw new UsageError(`${given.join(' and ')} cannot be used together.`)
  if (files.length > 1 && given.length > 0 && revisions.length === 0)
    throw new UsageError(`${given[0]} compares one FILE, but ${files.length} were given.`)
  if (against.length + revisions.length > 1 && !level?.endsWith('_TRANSITIVE')) {
    const earlier = against.length > 0 ? '--against files' : 'revisions'
    throw new UsageError(
      `Several ${earlier} need a transitive --level, such as BACKWARD_TRANSITIVE.`,
    )
  }
  if (given.length === 0 && (level ?? policy) !== undefined)
    throw new UsageError('--level and --policy need --subject or --against.')
  if (against.length === 0 && options['against-import-path'].length > 0)
    throw new UsageError('--against-import-path needs --against.')
  if (subject !== undefined) checkSubject(subject)
}

async function checkAgainstFiles(
  registry: SchemaRegistry,
  file: string,
  options: Options,
  open: OpenRevision,
): Promise<Check> {
  const { loadFile } = await import('../schemas/load-schema.ts')
  const { findConflicts, findWarnings } = await import('../schemas/check-schema.ts')
  const { inOwnTree, loadEarlierFile, loadRevision } = await import('../schemas/earlier-files.ts')
  const { against, 'against-revision': revisions, level = 'BACKWARD', policy = 'STRICT' } = options
  const schema = await loadFile(registry, file, inOwnTree(options, file, against.at(-1)))
  const loaded = await Promise.all([
    ...against.map((path) =>
      loadEarlierFile(registry, schema, path, options, options['against-import-path']),
    ),
    ...revisions.map(async (revision) =>
      loadRevision(registry, schema, open(file, revision), options),
    ),
  ])
  const earlier = loaded.filter((each) => each !== undefined)
  const find = (how: typeof findConflicts) =>
    how(schema, earlier, async (each) => each, { level, policy })
  const conflicts = await find(findConflicts)
  const isNew = revisions.length > 0 ? `, and is not in ${revisions.join(' or ')}` : ''
  return {
    file,
    subject: null,
    level: earlier.length === 0 ? 'NONE' : level,
    version: null,
    conflicts,
    warnings: conflicts.length === 0 ? await find(findWarnings) : [],
    sharedImports: [...new Set(earlier.flatMap((each) => each.sharedImports))],
    summary:
      earlier.length === 0
        ? `is a valid schema${isNew}.`
        : `is compatible with ${earlier.map(({ label }) => label).join(', ')} (${level}).`,
  }
}

async function checkAgainstSubject(
  registry: SchemaRegistry,
  file: string,
  subject: string,
  options: Options,
): Promise<readonly Check[]> {
  const { loadFile } = await import('../schemas/load-schema.ts')
  const { checkCandidates } = await import('../schemas/check-schema.ts')
  const schema = await loadFile(registry, file, options, { subject })
  const checked = await checkCandidates(registry, { schema, subject }, options)
  const hint = checked.at(-1)!.isSubjectNew ? await registry.suggestSubject(subject) : undefined
  return checked.map((each) => ({
    file: each.schema.label,
    subject: each.subject,
    level: each.level,
    version: each.stored?.version ?? null,
    conflicts: each.conflicts,
    warnings: each.warnings,
    sharedImports: [],
    summary: each.isSubjectNew
      ? `would be the first version of ${each.subject}.${hint && each.subject === subject ? ` ${hint}` : ''}`
      : each.stored === undefined
        ? `is compatible with ${each.subject} (${each.level}).`
        : `is already version ${each.stored.version} of ${each.subject}.`,
  }))
}

function formatCheck(
  { file, level, conflicts, warnings, sharedImports, summary }: Check,
  { against }: Options,
): string {
  if (conflicts.length > 0) {
    const head = `${file} is not compatible with ${conflicts[0]!.earlier} (${level}).`
    return `${escapeUnprintable(head)}\n\n${formatConflicts(conflicts)}\n`
  }
  const advice =
    against.length > 0
      ? ' Use --against-revision, or name the earlier imports with --against-import-path.'
      : ''
  const shared = `Both sides import ${sharedImports.join(', ')}, so changes there were not checked.${advice}`
  const lines = [`${file} ${summary}`, ...(sharedImports.length > 0 ? [shared] : [])]
  return `${lines.map(escapeUnprintable).join('\n')}\n${warnings.length > 0 ? `\n${formatWarnings(warnings)}\n` : ''}`
}
