/** Writes parts of TypeScript declarations. Text from a schema always stays text, and never becomes code. */

const IDENTIFIER = /^[A-Za-z_$][\w$]*$/

/** Words that cannot name a type, and the global types that generated declarations use. */
const RESERVED_NAMES: ReadonlySet<string> = new Set(
  `any arguments as asserts await bigint boolean break case catch class const continue debugger default delete do else
  enum eval export extends false finally for function if implements import in infer instanceof interface intrinsic keyof
  let never new null number object package private protected public readonly return static string super switch symbol
  this throw true try type typeof undefined unique unknown var void while with yield Array Record`.split(
    /\s+/,
  ),
)

/** Returns a string literal in single quotes. */
export function writeStringLiteral(text: string): string {
  const escaped = JSON.stringify(text)
    .slice(1, -1)
    .replaceAll(/\\.|['\u2028\u2029]/g, (match) => {
      if (match === '\\"') return '"'
      if (match === "'") return "\\'"
      return match.length === 1 ? `\\u${match.charCodeAt(0).toString(16)}` : match
    })
  return `'${escaped}'`
}

/** Returns a property's name, in quotes unless it is an identifier. */
export function writePropertyName(name: string): string {
  return IDENTIFIER.test(name) ? name : writeStringLiteral(name)
}

/** Returns a valid name for a type, in Pascal case: `OrdersValue` for `orders-value`. A valid name is kept as it is. */
export function toTypeName(text: string): string {
  const name = IDENTIFIER.test(text)
    ? text
    : text
        .split(/[^\w$]+/)
        .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
        .join('')
  if (name === '') return 'Value'
  if (/^\d/.test(name)) return `_${name}`
  return RESERVED_NAMES.has(name) ? `${name}_` : name
}

/** Gives each type of one file a name of its own. */
export class TypeNames {
  readonly #taken = new Set<string>()
  readonly #lastSuffixes = new Map<string, number>()

  /** Returns `toTypeName(text)`, followed by a number if an earlier call returned that name. */
  claim(text: string): string {
    const base = toTypeName(text)
    let suffix = this.#lastSuffixes.get(base) ?? 1
    let name = base
    while (this.#taken.has(name)) name = `${base}${++suffix}`
    this.#lastSuffixes.set(base, suffix)
    this.#taken.add(name)
    return name
  }
}

/** Returns a doc comment whose lines begin with `indent` and end with a line break, or '' if there is no text. */
export function writeDocComment(text: string | undefined, indent: string = ''): string {
  const trimmed = text?.trim() ?? ''
  if (trimmed === '') return ''
  const lines = trimmed
    .replaceAll('*/', '*\\/')
    // The compiler obeys the directives that suppress its errors in doc comments too.
    .replaceAll('@ts-', '\\@ts-')
    .split(/\r\n|[\n\r\u2028\u2029]/)
  if (lines.length === 1) return `${indent}/** ${lines[0]} */\n`
  const body = lines.map((line) => `${`${indent} * ${line}`.trimEnd()}\n`).join('')
  return `${indent}/**\n${body}${indent} */\n`
}
