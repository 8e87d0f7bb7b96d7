import { existsSync } from 'node:fs'

/** Returns a worker thread's source file or, in a bundle, the built script of the same name. */
export function findWorkerEntry(source: URL): URL {
  return existsSync(source) ? source : new URL(source.href.replace(/\.ts$/, '.cjs'))
}
