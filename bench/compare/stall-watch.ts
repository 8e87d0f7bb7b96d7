/**
 * Preloaded into the measured node with `node --import`. On SIGUSR2, writes the event loop stalls since the last
 * signal as JSON to the file named by `SAMSA_STALLS_FILE`. A normal node does not run this monitor, which would wake
 * it 50 times per second.
 */
import { renameSync, writeFileSync } from 'node:fs'
import { isMainThread } from 'node:worker_threads'
import { NodeStallMonitor } from '@samsa/base/node'

const file = process.env['SAMSA_STALLS_FILE']

if (isMainThread && file !== undefined) {
  let monitor = new NodeStallMonitor()
  process.on('SIGUSR2', () => {
    const stalls = monitor.read()
    monitor.stop()
    writeFileSync(`${file}.new`, JSON.stringify(stalls))
    renameSync(`${file}.new`, file)
    monitor = new NodeStallMonitor()
  })
}
