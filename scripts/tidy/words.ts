import { linesMatching, type TidyProblem, type TextFile, type TidyRule, type Tree } from './tree.ts'

interface WordRule {
  readonly name: string
  /** The files to search; all files by default. */
  readonly files?: RegExp
  readonly except?: RegExp
  /** The forbidden text. Write the pattern so that it does not match its own source in this file. */
  readonly pattern: RegExp
  readonly message: string
}

const code = /\.(ts|tsx|mts|cts|js|mjs|cjs)$/

const words: readonly WordRule[] = [
  {
    name: 'suppressions',
    files: code,
    pattern: /(oxlint|eslint|tslint|biome)-(disable|ignore)|(oxfmt|prettier)-(ignore)/,
    message:
      'lint suppressions are not allowed: fix the code, or change the rule for the whole repository',
  },
  {
    name: 'type suppressions',
    files: code,
    pattern: /@ts-(ignore|expect-error|nocheck)/,
    message: 'type error suppressions are not allowed: fix the types',
  },
  {
    name: 'unfinished work',
    pattern: /\b(TO[D]O|FIX[M]E|X[X]X|HA[C]K)\b/,
    message: 'finish the work, or file it in the issue tracker',
  },
  {
    name: 'focused and silent tests',
    files: /(^|\/)test\/.*\.ts$/,
    pattern: /\b(test|it|describe|suite|bench)(\.\w+)*\.(only|skip|todo|fails|skipIf|runIf)\b/,
    message: 'skip inside the test and give a reason: context.skip(condition, reason)',
  },
  {
    name: 'machine-specific paths',
    pattern: /(^|[\s"'`(=:,[])\/(work|root|home|Users)\/|[A-Z]:\\Users\\/,
    message: 'the path exists on one machine only',
  },
  {
    name: 'paths outside the repository',
    except: /^\.ci\/run$/,
    pattern: /\.\.\/shared\b/,
    message:
      'do not refer to a directory outside the repository: install other programs through test/peers',
  },
  {
    name: 'registry hosts',
    pattern:
      /\b(registry\.(npmjs|yarnpkg|npmmirror)|proxy\.golang|pypi|files\.pythonhosted|repo1?\.maven|repo\.maven\.apache|static\.crates)\.(org|com|io)\b/,
    message: 'configure package registries on the machine, not in the repository',
  },
  {
    name: 'registry addresses in the lockfile',
    files: /^pnpm-lock\.yaml$/,
    pattern: /\btarball:|https?:\/\//,
    message:
      'the lockfile was generated against a private registry: regenerate it without that registry',
  },
  {
    name: 'ASCII in generated code',
    files: /^packages\/[^/]+\/src\/generated\//,
    pattern: /[^ -~\t\r]/,
    message: 'generated code must be ASCII',
  },
]

function check({ files, except, pattern, message }: WordRule, tree: Tree): TidyProblem[] {
  const problems: TidyProblem[] = []
  for (const { path, text } of tree.files) {
    if (files?.test(path) === false || except?.test(path) === true) continue
    for (const { line, found } of linesMatching(text, pattern)) {
      problems.push({ path, line, message: `${found}: ${message}` })
    }
  }
  return problems
}

/** The `pnpm tidy` rules that forbid text patterns in the repository's files. */
export const wordRules: readonly TidyRule[] = words.map((rule) => ({
  name: rule.name,
  check: (tree) => check(rule, tree),
}))

/** Words that Kafka users would not expect in this repository, each with the terms to use instead. */
const avoidedWords: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/^(un)?told$/, 'reported, logged or sent'],
  [/^whoever$/, 'the caller or the client'],
  [/^anew$/, 'again, reload or recreate'],
  [/^complaints?$/, 'validation error'],
  [/^verdicts?$/, 'result'],
  [/^patience$/, 'timeout'],
  [/^fates?$/, 'outcome'],
  [/^mend(s|ed|er|ing)?$/, 'repair'],
]

/**
 * For each package or top-level directory, how many uses of the forbidden words are still tolerated. A count may only
 * be lowered. Anything not listed must have none.
 */
const avoidedWordCounts: Readonly<Record<string, number>> = {}

/** Matches one word, also inside an identifier: `hasUnsentHighWatermark` has four words. */
const WORD = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g

/**
 * A quick pre-check for the words that `pnpm tidy` forbids. It also matches inside other words. Files without a match
 * need not be split into words.
 */
const MAYBE_AVOIDED = new RegExp(
  avoidedWords.map(([{ source }]) => source.slice(1, -1)).join('|'),
  'i',
)

function findAvoidedWords({ path, text }: TextFile): TidyProblem[] {
  if (!MAYBE_AVOIDED.test(text)) return []
  return text.split('\n').flatMap((content, index) =>
    (content.match(WORD) ?? []).flatMap((word) => {
      const avoided = avoidedWords.find(([pattern]) => pattern.test(word.toLowerCase()))
      return avoided ? [{ path, line: index + 1, message: `${word}: write ${avoided[1]}` }] : []
    }),
  )
}

export const avoidedWordRule: TidyRule = {
  name: 'avoided words',
  check(tree) {
    const files = tree.files.filter(({ path }) => path !== 'scripts/tidy/words.ts')
    const byPlace = Map.groupBy(files, ({ path }) => /^(packages\/)?[^/]+/.exec(path)![0])
    return [...byPlace].flatMap(([place, filesOfPlace]) => {
      const found = filesOfPlace.flatMap(findAvoidedWords)
      const allowed = avoidedWordCounts[place] ?? 0
      if (found.length >= allowed) return found.length > allowed ? found : []
      const message = `lower the count of ${place} from ${allowed} to ${found.length}`
      return [{ path: 'scripts/tidy/words.ts', line: 0, message }]
    })
  },
}
