import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { run, type Shell } from './shell.ts'

/** Example projects in `examples/` that users copy. */
export const examples = ['node-test', 'vitest', 'jest', 'fault-test', 'connect-plugin'] as const
export type Example = (typeof examples)[number]

const source = fileURLToPath(new URL('../../examples/', import.meta.url))

/** Copies an example into the shell's working directory and returns a shell inside the copy. */
export function copyExample(shell: Shell, name: Example): Shell {
  const cwd = join(shell.cwd, name)
  cpSync(join(source, name), cwd, { recursive: true })
  return { ...shell, cwd }
}

/** Runs `npm install` and `npm test` in a copy of the example. Rejects with the command's output on failure. */
export async function testExample(shell: Shell, name: Example, tarball: string): Promise<void> {
  const there = copyExample(shell, name)
  await run(there, ['npm', 'install', tarball])
  await run(there, ['npm', 'test'])
}
