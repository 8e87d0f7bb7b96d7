import type { Json } from '@samsa/protocol/schema'

/** One item in the dump of a file. Field names are those of kafka-dump-log; a missing value is null. */
export interface DumpItem {
  /** The kind of item in the dump. A record belongs to the batch that precedes it. */
  readonly kind: 'batch' | 'record' | 'entry'
  readonly fields: Readonly<Record<string, Json>>
}

/**
 * A generator that yields the items of a dumped file in order. Its return value describes what is wrong with the
 * file; '' if it is valid.
 */
export type Dump = Generator<DumpItem, string, void>

export function entry(fields: DumpItem['fields']): DumpItem {
  return { kind: 'entry', fields }
}

export function* entriesOf(facts: Iterable<DumpItem['fields']>, fault: string = ''): Dump {
  for (const fields of facts) yield entry(fields)
  return fault
}
