import fs from 'node:fs'
import { runDiskThread } from '../../src/node.ts'

// Creating a directory with one of these names ends the thread, or blocks it until the file `resume` exists.
const { mkdirSync } = fs
Object.assign(fs, {
  mkdirSync(path: string) {
    if (path.endsWith('/exit')) process.exit(1)
    while (path.endsWith('/block') && !fs.existsSync(path.replace(/block$/, 'resume')))
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5)
    mkdirSync(path)
  },
})
runDiskThread()
