/** The entry point of `dist/samsa.cjs`. That one bundle holds the whole package, so that no code is duplicated. */
export * as index from './index.ts'
export * as testing from './testing.ts'
export { runNodeThread } from '@samsa/broker/server'

/** Runs the `samsa` command with the process's arguments. */
export function runCommandLine(): void {
  void import('@samsa/cli/main')
}
