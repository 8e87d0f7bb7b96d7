/** Finds the parts of valid JSON by their positions in the text, which keeps digits, key order and duplicate keys. */

export interface JsonSpan {
  /** The member's name as it is written, with its quotes; undefined in an array. */
  readonly name: string | undefined
  readonly start: number
  readonly end: number
}

function skipSpace(text: string, from: number): number {
  let at = from
  while (text.charCodeAt(at) <= 32) at++
  return at
}

function skipString(text: string, start: number): number {
  let at = start + 1
  while (text[at] !== '"') at += text[at] === '\\' ? 2 : 1
  return at + 1
}

function skipValue(text: string, start: number): number {
  if (text[start] === '"') return skipString(text, start)
  let at = start
  if (!isContainer(text, start)) {
    while (!/^[\s,\]}]?$/.test(text.charAt(at))) at++
    return at
  }
  let depth = 0
  do {
    const character = text[at]
    if (character === '{' || character === '[') depth++
    else if (character === '}' || character === ']') depth--
    at = character === '"' ? skipString(text, at) : at + 1
  } while (depth > 0)
  return at
}

export function isContainer(text: string, start: number): boolean {
  return text[start] === '{' || text[start] === '['
}

/** Returns undefined unless the text is a JSON object or array. */
export function findRoot(text: string): JsonSpan | undefined {
  const start = skipSpace(text, 0)
  if (!isContainer(text, start)) return undefined
  try {
    // The parsed value has lost digits, so this only validates.
    JSON.parse(text)
  } catch {
    return undefined
  }
  return { name: undefined, start, end: text.trimEnd().length }
}

/** Returns the first members or items of an object or array, and how many it has. */
export function listChildren(
  text: string,
  { start, end }: JsonSpan,
  countMax: number,
): { children: JsonSpan[]; count: number } {
  const children: JsonSpan[] = []
  let count = 0
  for (let at = skipSpace(text, start + 1); at < end - 1; count++) {
    let name: string | undefined
    if (text[start] === '{') {
      name = text.slice(at, skipString(text, at))
      at = skipSpace(text, skipSpace(text, at + name.length) + 1)
    }
    const valueEnd = skipValue(text, at)
    if (count < countMax) children.push({ name, start: at, end: valueEnd })
    at = skipSpace(text, skipSpace(text, valueEnd) + 1)
  }
  return { children, count }
}

/** Replaces the escapes that JSON does not need, as in `M\u00fcller`. Those of invisible characters stay. */
export function unescapeJson(text: string): string {
  return text.replaceAll(
    /\\ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}|\\u[\da-f]{4}|\\./gi,
    (escape) => {
      if (!/^(?:\\u....)+$|^\\\/$/.test(escape)) return escape
      const character = JSON.parse(`"${escape}"`) as string
      return /\p{C}/u.test(character) ? escape : JSON.stringify(character).slice(1, -1)
    },
  )
}
