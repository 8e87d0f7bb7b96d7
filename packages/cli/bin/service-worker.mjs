// The worker thread of `samsa dev --with` and `startKafka({ with })` in a bundle: runs a service from its own script,
// with the V8 code cache.
import { fileURLToPath } from 'node:url'
import { workerData } from 'node:worker_threads'
import { cacheDirectories } from './cache-directories.mjs'
import { runBundle } from './run-bundle.mjs'

const path = fileURLToPath(new URL(`${workerData.name}.cjs`, import.meta.url))
runBundle(path, cacheDirectories(import.meta.url), 'thread').runServiceThread()
