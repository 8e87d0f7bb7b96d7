import type { SourceContext, SourcePlugin } from '@samsa/connect/api'
import type { Flavor } from '../../src/mysql/binlog/gtid-set.ts'
import { mySqlConnector, readMySql } from '../../src/mysql/connector.ts'
import type { HistoryRecord, HistoryStore } from '../../src/mysql/history.ts'
import type { MySqlConfig } from '../../src/mysql/keys.table.ts'

/** Returns the MySQL or MariaDB connector, with its schema history in an array instead of a topic. */
export function createMySqlSource(flavor: Flavor, records: HistoryRecord[] = []): SourcePlugin {
  const store: HistoryStore = {
    read: () => Promise.resolve({ records: [...records], isTruncated: false }),
    append: (more) => Promise.resolve(void records.push(...more)),
    close() {},
  }
  return {
    ...mySqlConnector,
    read: (context) =>
      readMySql(context as SourceContext<MySqlConfig>, flavor, () => Promise.resolve(store)),
  }
}
