/**
 * Preloaded into the measured node with `node --import`. Records event loop stalls and, on exit, writes them as
 * JSON to the file named by `SAMSA_STALLS_FILE`. A normal node does not run this monitor, which would wake it 50
 * times per second.
 */
import { writeFileSync } from 'node:fs'
import { isMainThread } from 'node:worker_threads'
import { NodeStallMonitor } from '@samsa/base/node'

const file = process.env['SAMSA_STALLS_FILE']

if (isMainThread && file !== undefined) {
  const monitor = new NodeStallMonitor()
  process.on('exit', () => writeFileSync(file, JSON.stringify(monitor.read())))
}
