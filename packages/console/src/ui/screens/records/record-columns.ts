/** Chooses the fields that a list shows as columns, and writes them for a URL. */
import type { Field, RecordView } from '../../../api/records/types.ts'

export const COLUMNS_MAX = 30
const DEFAULT_COLUMNS_MAX = 5
/** About this many characters of fields fit beside the other columns on a laptop. */
const DEFAULT_LENGTH_MAX = 72
const COLUMN_LENGTH_MAX = 28
/** Stands for no fields, and so for the whole value. A field with this name is written in quotes. */
const WHOLE_VALUE = '*'

export function parseColumns(text: string | undefined): readonly string[] | undefined {
  if (!text) return undefined
  const names = text.split(',').map((name) => name.replaceAll(/%2C|%25/g, decodeURIComponent))
  return text === WHOLE_VALUE ? [] : [...new Set(names)].slice(0, COLUMNS_MAX)
}

export function formatColumns(names: readonly string[]): string {
  return names.map((name) => name.replaceAll(/[,%]/g, encodeURIComponent)).join(',') || WHOLE_VALUE
}

/** Returns the values' fields by name, in the order of the records. */
export function groupFields(rows: readonly RecordView[]): Map<string, Field[]> {
  const fields = rows.flatMap(({ value }) => value?.structure?.fields ?? [])
  return Map.groupBy(
    fields.filter(({ name }) => name !== ''),
    ({ name }) => name,
  )
}

/** Returns the characters that a column needs. */
export function measureColumn(name: string, fields: readonly Field[] = []): number {
  return Math.min(
    COLUMN_LENGTH_MAX,
    Math.max(4, name.length, ...fields.map(({ text }) => text.length)),
  )
}

/** Prefers fields with a searched text, then short ones that tell the rows apart, and last those of an envelope. */
export function chooseColumns(
  rows: readonly RecordView[],
  texts: readonly string[],
): readonly string[] {
  const count = rows.filter(
    ({ kind, value }) => value && !/^(commit|abort|control)$/.test(kind),
  ).length
  const byName = groupFields(rows)
  // Short values with a single field are as easy to read whole.
  if (
    byName.size === 1 &&
    rows.every(({ value }) => (value?.text.length ?? 0) <= COLUMN_LENGTH_MAX)
  )
    return []
  const searched = texts.map((text) => text.toLowerCase())
  const candidates = [...byName]
    .filter(([, fields]) => 2 * fields.length >= count)
    .map(([name, fields]) => {
      const length = measureColumn(name, fields)
      const isFound = fields.some(({ text }) =>
        searched.some((each) => text.toLowerCase().includes(each)),
      )
      const varies = fields.some(({ text }) => text !== fields[0]!.text)
      const isNoise =
        /^(?:_|meta(?:data)?\.|headers?\.)/.test(name) ||
        fields.every(({ kind, text }) => kind === 'null' || /^(?:$|[[{]|[\da-f-]{32,}$)/.test(text))
      return { name, length, rank: 4 * Number(isFound) + 2 * Number(varies) - Number(isNoise) }
    })
  const chosen = new Set<string>()
  let room = DEFAULT_LENGTH_MAX
  for (const { name, length } of candidates.toSorted((one, other) => other.rank - one.rank)) {
    if (chosen.size === DEFAULT_COLUMNS_MAX || length > room) continue
    chosen.add(name)
    room -= length + 2
  }
  return candidates.map(({ name }) => name).filter((name) => chosen.has(name))
}

/** PostgreSQL leaves a large value out of an update that does not change it, and the event has a placeholder. */
function isUnavailable(field: Field | undefined): boolean {
  return field?.text === '__debezium_unavailable_value'
}

export function isChanged(before: Field | undefined, after: Field | undefined): boolean {
  if (isUnavailable(before) || isUnavailable(after)) return false
  return (['kind', 'text', 'checksum'] as const).some((key) => before?.[key] !== after?.[key])
}
