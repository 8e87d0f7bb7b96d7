// Support that the tests with real databases in test/connect share with those of this package.
export { openSession } from '../../src/sql/database/open-session.ts'
export type { Session } from '../../src/sql/database/session.ts'
export * from './converters.ts'
export * from './http-server.ts'
export * from './memory-store.ts'
export * from './sink-run.ts'
export * from './sql-sink.ts'
