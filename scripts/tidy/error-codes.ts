import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { errorsPage, ERRORS_PAGE, ERRORS_TABLE, type ErrorTable } from '../docs/errors-page.ts'
import type { TidyProblem, TextFile, TidyRule, Tree } from './tree.ts'

interface ErrorClass {
  readonly path: string
  readonly line: number
  readonly name: string
  readonly parent: string
  /** Source text of the type and value of the `readonly code` field; undefined if the class inherits the field. */
  readonly code: { readonly type: string; readonly value: string } | undefined
}

const families = ['BrokerError', 'AssertionError']

function findClasses({ path, text }: TextFile): ErrorClass[] {
  const heads = [
    ...text.matchAll(/^(?:export )?(?:abstract )?class (\w+)(?:<[^>]*>)? extends (\w+)/gm),
  ]
  return heads.map((head, index) => {
    const body = text.slice(head.index, heads[index + 1]?.index)
    const code =
      /^ {2}(?:override )?readonly code(?:: ([^=\n]+?))?(?: = (.+?)(?: as const)?)?$/m.exec(body)
    return {
      path,
      line: text.slice(0, head.index).split('\n').length,
      name: head[1] ?? '',
      parent: head[2] ?? '',
      code: code === null ? undefined : { type: code[1] ?? '', value: code[2] ?? '' },
    }
  })
}

/** Returns the string literals of a union type, which is either written inline or the name of a type alias. */
function findLiterals(type: string, sources: readonly TextFile[]): string[] {
  const declared = new RegExp(
    `^(?:export )?type ${/^\w+$/.test(type) ? type : '(?!)'} =([^]*?)(?:\\n\\n|\\n(?=[^ ]))`,
    'm',
  )
  const text = type.includes("'")
    ? type
    : (sources
        .map((file) => declared.exec(`${file.text}\n\n`)?.[1])
        .find((found) => found !== undefined) ?? '')
  return [...text.matchAll(/'(\w+)'/g)].flatMap(([, literal]) =>
    literal === undefined ? [] : [literal],
  )
}

function isError(one: ErrorClass, classes: readonly ErrorClass[]): boolean {
  if (families.includes(one.name) || families.includes(one.parent)) return true
  const parent = classes.find(({ name }) => name === one.parent)
  return parent !== undefined && isError(parent, classes)
}

/** Collects each error code with the class that declares it. A code that is not an upper-case literal is a problem. */
function collectCodes(tree: Tree): {
  readonly codes: ReadonlyMap<string, ErrorClass>
  readonly problems: TidyProblem[]
} {
  const sources = tree.files.filter(({ path }) => /^packages\/[^/]+\/src\/.+\.ts$/.test(path))
  const classes = sources.flatMap(findClasses)
  const codes = new Map<string, ErrorClass>()
  const problems: TidyProblem[] = []
  for (const one of classes) {
    if (one.code === undefined || !isError(one, classes) || one.name === 'BrokerError') continue
    const { type, value } = one.code
    const literals = value === '' ? findLiterals(type, sources) : findLiterals(value, [])
    for (const literal of literals) codes.set(literal, one)
    if (literals.length > 0 && literals.every((literal) => /^[A-Z][A-Z0-9_]*$/.test(literal)))
      continue
    const message = `the code of ${one.name} must be an upper-case string literal or a union of such literals`
    problems.push({ path: one.path, line: one.line, message })
  }
  return { codes, problems }
}

async function check(tree: Tree): Promise<TidyProblem[]> {
  const { codes, problems } = collectCodes(tree)
  const url = pathToFileURL(join(tree.root, ERRORS_TABLE)).href
  const table = existsSync(join(tree.root, ERRORS_TABLE))
    ? ((await import(url)) as { errorCodes: ErrorTable }).errorCodes
    : {}
  for (const [code, { path, line, name }] of codes) {
    if (Object.hasOwn(table, code)) continue
    problems.push({ path, line, message: `${code} (${name}) is missing from ${ERRORS_TABLE}` })
  }
  for (const code of Object.keys(table)) {
    if (codes.has(code)) continue
    problems.push({
      path: ERRORS_TABLE,
      line: 0,
      message: `${code} is not used by any error class`,
    })
  }
  const page = tree.files.find(({ path }) => path === ERRORS_PAGE)?.text ?? ''
  if (page !== errorsPage(table) && (codes.size > 0 || page !== '')) {
    problems.push({ path: ERRORS_PAGE, line: 0, message: 'stale: run pnpm generate' })
  }
  return problems
}

/** Checks that the error codes in the sources, the error code table and its documentation page agree. */
export const errorCodeRule: TidyRule = { name: 'error codes', check }
