import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'

const prepare = fileURLToPath(new URL('../bin/prepare.mjs', import.meta.url))

test("a broker uses the precompiled code of Node's large modules, although it sets V8 flags", () => {
  // `node -e` loads the module early if the program contains the word "crypto", so the names are arguments.
  const program = `
    const names = process.argv.splice(1, Infinity, 'samsa', 'broker')
    require(${JSON.stringify(prepare)}).prepare()
    names.forEach((name) => require(name))
    const usage = require('internal/test/binding').internalBinding('builtins').getCacheUsage()
    console.log(names.filter((name) => [...usage.compiledWithoutCache].includes(name)))`
  const args = ['--expose-internals', '--no-warnings', '-e', program, 'crypto', 'net', 'cluster']
  expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toBe('[]\n')
})
