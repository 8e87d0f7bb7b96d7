/**
 * Preloaded into the measured node with `node --expose-gc --import`. On SIGUSR2, runs a garbage collection and
 * writes the memory usage as JSON to the file named by `SAMSA_MEMORY_FILE`.
 */
import { renameSync, writeFileSync } from 'node:fs'
import { isMainThread } from 'node:worker_threads'

const file = process.env['SAMSA_MEMORY_FILE']

if (isMainThread && file !== undefined) {
  process.on('SIGUSR2', () => {
    globalThis.gc?.()
    writeFileSync(`${file}.tmp`, JSON.stringify(process.memoryUsage()))
    renameSync(`${file}.tmp`, file)
  })
}
