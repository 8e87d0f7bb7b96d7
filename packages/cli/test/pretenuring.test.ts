import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'

const prepare = fileURLToPath(new URL('../bin/prepare.mjs', import.meta.url))

/** Whether a literal's next object is allocated in the young generation after its earlier ones have all survived. */
function staysYoung(command: string): boolean {
  const program = `
    process.argv = ['node', 'samsa', '${command}']
    require(${JSON.stringify(prepare)}).prepare()
    const create = (index) => ({ index });
    %PrepareFunctionForOptimization(create)
    const kept = []
    for (let round = 0; round < 4; round++) {
      for (let index = 0; index < 200; index++) kept.push(create(index))
      gc({ type: 'minor' })
    };
    %OptimizeFunctionOnNextCall(create)
    process.stdout.write(String(%InYoungGeneration(create(0))))`
  // V8 pretenures only once the young generation is large.
  const heap = ['--min-semi-space-size=16', '--max-semi-space-size=16']
  const args = [...heap, '--expose-gc', '--allow-natives-syntax', '-e', program]
  return execFileSync(process.execPath, args, { encoding: 'utf8' }) === 'true'
}

test('a broker does not pretenure objects, unlike other commands', () => {
  expect(['broker', 'dev', 'consume'].filter(staysYoung)).toEqual(['broker', 'dev'])
})
