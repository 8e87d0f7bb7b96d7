import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'

const prepare = new URL('../bin/prepare.mjs', import.meta.url).href

/** Counts the threads that libuv's pool starts in a process that runs a command on a machine with this many cores. */
function countPoolThreads(command: string, cores: number, UV_THREADPOOL_SIZE?: string): number {
  const program = `
    const [fs, os] = [require('node:fs'), require('node:os')]
    os.availableParallelism = () => ${cores}
    process.argv = ['node', 'samsa', ...'${command}'.split(' ')]
    require(require('node:url').fileURLToPath('${prepare}')).prepare()
    const count = () => fs.readdirSync('/proc/self/task').length
    const before = count()
    fs.stat('/', () => process.stdout.write(String(count() - before)))`
  const env = { ...process.env, UV_THREADPOOL_SIZE }
  return Number(execFileSync(process.execPath, ['-e', program], { env, encoding: 'utf8' }))
}

test("a node's disk thread pool grows with the cores, unless the user has sized it", ({ skip }) => {
  skip(process.platform !== 'linux', 'needs /proc to count threads')
  expect([
    countPoolThreads('broker start', 2),
    countPoolThreads('broker start', 6),
    countPoolThreads('operator start-node', 96),
    countPoolThreads('broker start', 96, '5'),
    countPoolThreads('topic list', 96),
  ]).toEqual([4, 6, 16, 5, 4])
})
