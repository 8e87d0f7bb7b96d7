import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'

const urlOf = (path: string): string => JSON.stringify(import.meta.resolve(`../src/${path}`))

/** The script's `stop` never ends. It repeats the signal at once, and then keeps sending it. */
const STOP = `
  const interrupt = () => process.kill(process.pid, 'SIGINT')
  const stop = () => new Promise(() => {
    interrupt()
    setInterval(() => setImmediate(() => (console.log('still stopping'), interrupt())), 100)
  })
  setInterval(() => {}, 1000)`

test.each([
  [
    'a node or service',
    `import { runUntilStopped } from ${urlOf('frame/run-until-stopped.ts')}
     const start = async () => ({ failed: new Promise(() => {}), stop })
     await runUntilStopped({ logger: { log() {} }, start, onReady: interrupt })`,
  ],
  [
    'a command',
    `import { processTerminal } from ${urlOf('frame/terminal.ts')}
     processTerminal().onStop(stop)
     interrupt()`,
  ],
])('%s ignores the immediate repeat of a Ctrl-C, and exits at a later one', (_name, script) => {
  const args = ['--input-type=module', '-e', `${STOP}\n${script}`]
  const { signal, status, stdout } = spawnSync(process.execPath, args, {
    encoding: 'utf8',
    timeout: 60_000,
    killSignal: 'SIGKILL',
  })
  expect(stdout).toContain('still stopping')
  expect(signal ?? status).toBeOneOf(['SIGINT', 130])
})
