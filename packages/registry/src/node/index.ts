import { existsSync } from 'node:fs'
import type { ServiceDefinition } from '@samsa/service'
import { findOwnAddress } from '@samsa/service/node'
import { createRegistryService } from '../registry-service.ts'
import { SchemaThread } from './schema-thread.ts'

/** Returns the worker thread's source file or, in a bundle, its script. */
function findEntry(): URL {
  const source = new URL('./schema-worker.ts', import.meta.url)
  return existsSync(source) ? source : new URL('./schema-worker.cjs', import.meta.url)
}

/** The schema registry, with a worker thread for its checks. */
export const registry: ServiceDefinition = createRegistryService({
  createRunner: (clock, taskMsMax) => new SchemaThread(findEntry(), clock, taskMsMax),
  findOwnAddress,
})
