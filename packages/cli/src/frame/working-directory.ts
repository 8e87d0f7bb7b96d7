import { join } from 'node:path'

/** The package.json scripts that take command-line arguments from the user. */
const scripts: readonly string[] = ['start', 'samsa']

/**
 * Changes to the directory where the user ran pnpm. pnpm runs `pnpm start --data ./mydata` at the workspace root,
 * but the user means a path relative to their own directory. Scripts of other packages are not affected.
 */
export function restoreWorkingDirectory(): void {
  const { INIT_CWD: directory, npm_lifecycle_event: script = '' } = process.env
  const entries = join(process.cwd(), 'packages/cli/bin/')
  if (directory === undefined || !scripts.includes(script)) return
  if (process.argv[1]?.startsWith(entries) === true) process.chdir(directory)
}
