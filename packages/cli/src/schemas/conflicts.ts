/** The ways in which a schema is incompatible with an earlier one, as `samsa schema` prints them. */
import { escapeUnprintable } from '@samsa/base'
import { type JsonShape, list, nullable, object, string } from '../frame/shape.ts'

/** More differences than this mean another schema, not a change. `-o json` has all of them. */
const SHOWN_MAX = 20
const EXAMPLE_LENGTH_MAX = 1000

export interface Conflict {
  readonly earlier: string
  readonly direction: string | null
  readonly type: string
  readonly field: string
  readonly description: string
  readonly example: string | null
  readonly fix: string | null
}

const conflictShape = object('', {
  earlier: string('the file or version that conflicts', 'version 1 of orders-value'),
  direction: nullable(
    string('backward if the new schema is the reader, else forward; null if unknown', 'backward'),
  ),
  type: string("Confluent's name of the rule", 'READER_FIELD_MISSING_DEFAULT_VALUE'),
  field: string('empty if the whole schema is meant', 'Order.currency'),
  description: string('', 'Order.currency is new and has no default.'),
  example: nullable(string('the JSON of a value that breaks; null if none was found', '{"id":1}')),
  fix: nullable(string('null if unknown', 'Give Order.currency a default.')),
})

export const conflictsShape: JsonShape<readonly Conflict[]> = list(
  'the incompatible changes',
  conflictShape,
)

export const warningsShape: JsonShape<readonly Conflict[]> = list(
  'the compatible changes that alter or reject values',
  conflictShape,
)

type Headings = ReadonlyMap<string | null, string>

const conflictHeadings: Headings = new Map([
  ['backward', 'Consumers with the new schema cannot read all records of the earlier one:'],
  ['forward', 'Consumers with the earlier schema cannot read all records of the new one:'],
  [null, 'The registry reports:'],
])

const warningHeadings: Headings = new Map([
  [
    'backward',
    'Warning: consumers with the new schema misread or reject some records of the earlier one:',
  ],
  [
    'forward',
    'Warning: consumers with the earlier schema misread or reject some records of the new one:',
  ],
  [null, 'Warning: it is unknown whether all values keep their meaning:'],
])

export const formatConflicts = (conflicts: readonly Conflict[]): string =>
  formatGroups(conflicts, conflictHeadings)
export const formatWarnings = (warnings: readonly Conflict[]): string =>
  formatGroups(warnings, warningHeadings)

function formatGroups(conflicts: readonly Conflict[], headings: Headings): string {
  const groups = Map.groupBy(conflicts.slice(0, SHOWN_MAX), ({ direction }) => direction)
  const blocks = [...groups].flatMap(([direction, group]) => [
    `${headings.get(direction)}\n`,
    ...group.map(formatConflict),
  ])
  const rest = conflicts.length - SHOWN_MAX
  return [...blocks, ...(rest > 0 ? [`… and ${rest} more.\n`] : [])].join('\n')
}

function formatConflict({ field, description, example, fix }: Conflict): string {
  const isLong = example !== null && example.length > EXAMPLE_LENGTH_MAX
  const rows = [
    ['Field', field],
    ['Problem', description],
    ['Example', isLong ? `${example.slice(0, EXAMPLE_LENGTH_MAX)}…` : example],
    ['Fix', fix],
  ] as const
  return rows
    .map(([name, text]) => (text ? `  ${name.padEnd(7)}  ${escapeUnprintable(text)}\n` : ''))
    .join('')
}
