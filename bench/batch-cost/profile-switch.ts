/**
 * Preloaded into a measured process with `node --import`. SIGUSR2 starts the main thread's CPU profiler, and the next
 * one stops it. After each, the inspector's response is in `PID.json` in the temporary directory.
 */
import { renameSync, writeFileSync } from 'node:fs'
import { Session } from 'node:inspector'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isMainThread } from 'node:worker_threads'

if (isMainThread) {
  const file = join(tmpdir(), `${process.pid}.json`)
  const session = new Session()
  let isProfiling = false
  session.connect()
  process.on('SIGUSR2', () => {
    isProfiling = !isProfiling
    session.post('Profiler.enable')
    session.post(isProfiling ? 'Profiler.start' : 'Profiler.stop', (error, response) => {
      if (error !== null) throw error
      writeFileSync(`${file}.new`, JSON.stringify(response))
      renameSync(`${file}.new`, file)
    })
  })
}
