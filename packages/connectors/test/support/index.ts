export { Capture } from '../../src/mysql/capture.ts'
export type { TableDefinition } from '../../src/mysql/ddl/table-definition.ts'
export { createMySqlSource } from './mysql-source.ts'
export { SourceRun } from './source-run.ts'
