// These functions work on the text of JSON that is known to be valid. Parsing it would round large numbers, turn 1.0
// into 1 and reorder numeric property names.

const QUOTE = 0x22
const COMMA = 0x2c
const BACKSLASH = 0x5c
const SPACE = 0x20

const isOpening = (code: number): boolean => code === 0x5b || code === 0x7b
const isClosing = (code: number): boolean => code === 0x5d || code === 0x7d

/** The text of a record's key and value in a request body. */
export interface RecordText {
  key: string | undefined
  value: string | undefined
}

/**
 * Finds the keys and values in `{"records": [{"key": …, "value": …}, …]}`. Of repeated properties the last one
 * counts, as in `JSON.parse`.
 */
export function findRecordTexts(json: string): readonly RecordText[] {
  let records: RecordText[] = []
  visitProperties(json, skipSpace(json, 0), (name, start) => {
    if (name !== 'records' || json[start] !== '[') return endOfValue(json, start)
    records = []
    return visitEntries(json, start, (at) => {
      if (json[at] !== '{') return endOfValue(json, at)
      const record: RecordText = { key: undefined, value: undefined }
      records.push(record)
      return visitProperties(json, at, (field, from) => {
        const end = endOfValue(json, from)
        if (field === 'value') record.value = json.slice(from, end)
        else if (field === 'key') record.key = json.slice(from, end)
        return end
      })
    })
  })
  return records
}

/**
 * Removes white space and needless escapes from JSON text. The same record key then has the same bytes whichever JSON
 * library wrote it, which matters because partitioning and compaction compare bytes.
 */
export function compactJson(json: string): string {
  const hasEscapes = json.includes('\\')
  let compact = ''
  let from = 0
  for (let at = 0; at < json.length;) {
    const code = json.charCodeAt(at)
    if (code === QUOTE) {
      const end = endOfString(json, at)
      if (hasEscapes) {
        compact += json.slice(from, at) + JSON.stringify(JSON.parse(json.slice(at, end)))
        from = end
      }
      at = end
    } else if (code <= SPACE) {
      compact += json.slice(from, at)
      from = at = skipSpace(json, at)
    } else at++
  }
  return compact + json.slice(from)
}

/**
 * Calls `visit` with the text position of each entry of the JSON array or object at `start`. `visit` must return where
 * the entry ends. Returns the position after the closing bracket.
 */
function visitEntries(json: string, start: number, visit: (at: number) => number): number {
  let at = skipSpace(json, start + 1)
  while (!isClosing(json.charCodeAt(at))) {
    at = skipSpace(json, visit(at))
    if (json.charCodeAt(at) === COMMA) at = skipSpace(json, at + 1)
  }
  return at + 1
}

function visitProperties(
  json: string,
  start: number,
  visit: (name: string, valueAt: number) => number,
): number {
  return visitEntries(json, start, (at) => {
    const end = endOfString(json, at)
    const written = json.slice(at + 1, end - 1)
    const name = written.includes('\\') ? (JSON.parse(`"${written}"`) as string) : written
    return visit(name, skipSpace(json, skipSpace(json, end) + 1))
  })
}

function skipSpace(json: string, start: number): number {
  let at = start
  while (json.charCodeAt(at) <= SPACE) at++
  return at
}

function endOfString(json: string, start: number): number {
  for (let at = json.indexOf('"', start + 1); ; at = json.indexOf('"', at + 1)) {
    let backslashes = 0
    while (json.charCodeAt(at - backslashes - 1) === BACKSLASH) backslashes++
    if (backslashes % 2 === 0) return at + 1
  }
}

/** Returns the position of the comma or bracket that follows a value in JSON text. */
function endOfValue(json: string, start: number): number {
  let depth = 0
  for (let at = start; ;) {
    const code = json.charCodeAt(at)
    if (depth === 0 && (code === COMMA || isClosing(code))) return at
    if (isOpening(code)) depth++
    else if (isClosing(code)) depth--
    at = code === QUOTE ? endOfString(json, at) : at + 1
  }
}
