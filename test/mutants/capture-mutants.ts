import type { Mutant } from './mutant.ts'

/** `suite` names the file in packages/connectors/test/capture that catches the bug, if it is not `events`. */
type Row = readonly [name: string, file: string, find: string, replace: string, suite?: string]

const rows: readonly Row[] = [
  [
    'pg-resume-repeats-rows-of-one-lsn',
    'postgres/pgoutput',
    'this.#skipCount = position.count',
    'this.#skipCount = Math.min(1, position.count)',
  ],
  [
    'pg-resume-skips-one-row-more',
    'postgres/pgoutput',
    'this.#skipCount-- > 0',
    'this.#skipCount-- >= 0',
  ],
  [
    'pg-offset-lacks-its-transaction',
    'postgres/offset',
    "txId: readNumber('txId'),",
    'txId: undefined,',
  ],
  [
    'pg-snapshot-offset-is-complete-early',
    'postgres/snapshot',
    'encodeOffset(position, task.history, true)',
    'encodeOffset(position, task.history, false)',
  ],
  [
    'pg-confirms-before-the-commit',
    'postgres/replication',
    'reader.records = []',
    'reader.records = []; this.#confirm(commitLsn)',
    'postgres',
  ],
  [
    'pg-confirms-the-latest-lsn',
    'postgres/replication',
    'this.#confirm(commitLsn)',
    'this.#confirm(this.#position.commitLsn)',
    'postgres',
  ],
  [
    'pg-ignores-an-advanced-slot',
    'postgres/replication',
    'await this.#checkSlot()',
    'await readSlot(this.#task)',
    'postgres',
  ],
  ['pg-integer-loses-its-sign', 'postgres/table-decoder', 'isNegative ? -value : value', 'value'],
  [
    'pg-drops-changes-of-partitions',
    'postgres/tables',
    '[relation, ...ancestors]',
    '[relation]',
    'postgres',
  ],
  [
    'capture-masks-the-placeholder',
    'cdc/captured-table',
    '= slot.unavailable',
    '= slot.mask?.(slot.unavailable) ?? slot.unavailable',
    'postgres',
  ],
  [
    'binlog-resume-skips-one-event-more',
    'mysql/binlog-follower',
    'rowsEvents < Number(stored[ROWS_EVENTS] ?? 0)',
    'rowsEvents <= Number(stored[ROWS_EVENTS] ?? -1)',
  ],
  [
    'binlog-offset-counts-no-rows-events',
    'mysql/binlog-follower',
    '[ROWS_EVENTS]: transaction.rowsEvents,',
    '[ROWS_EVENTS]: 0,',
  ],
  ['binlog-records-ddl-twice', 'mysql/history', 'if (!isSnapshot) future.add(identity)', ''],
  [
    'binlog-history-lacks-a-renamed-table',
    'mysql/binlog-follower',
    '...capture.describeSources(before),',
    '',
    'mysql',
  ],
  [
    'binlog-stops-at-a-table-that-is-read',
    'mysql/lost-rows',
    'tables.find((each) => capture.isCaptured(each))',
    'capture.catalog.tables().find((each) => capture.isCaptured(each) && sql.includes(` ${each.name}`))',
    'mysql',
  ],
  [
    'binlog-reads-unsigned-as-signed',
    'mysql/columns/numbers',
    'isUnsigned ? cursor.uint(size) : cursor.int(size)',
    'cursor.int(size)',
  ],
]

/** Deliberate bugs for mutation testing, in change capture from PostgreSQL, MySQL and MariaDB. */
export const captureMutants: readonly Mutant[] = rows.map(
  ([name, file, find, replace, suite = 'events']) => ({
    name,
    file: `packages/connectors/src/${file}.ts`,
    find,
    replace,
    likeliestSuite: `recorded ${suite}`,
  }),
)
