import { execFile } from 'node:child_process'
import { delimiter } from 'node:path'

const secondsMax = 300

/**
 * Environment variables set by the package manager that runs these tests. They would mislead a nested package
 * manager.
 */
const packageManagerVariable =
  /^(INIT_CWD|NODE_COMPILE_CACHE|npm_(lifecycle_.*|package_.*|command|execpath|node_execpath|config_(user_agent|local_prefix|npm_version)))$/

/** Working directory and environment in which a simulated user runs commands. */
export interface Shell {
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
}

/** Creates a shell in `cwd` with `folders` at the front of its PATH. */
export function shellIn(cwd: string, ...folders: readonly string[]): Shell {
  const own = Object.entries(process.env).filter(([name]) => !packageManagerVariable.test(name))
  const path = (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter((folder) => !folder.includes('node_modules') && !folders.includes(folder))
  return {
    cwd,
    env: { ...Object.fromEntries(own), NO_COLOR: '1', PATH: [...folders, ...path].join(delimiter) },
  }
}

export interface ShellOutput {
  readonly stdout: string
  readonly stderr: string
}

/** Runs a command. Rejects with its stdout and stderr if it fails. */
export function run(
  { cwd, env }: Shell,
  [command = '', ...args]: readonly string[],
  input: string = '',
): Promise<ShellOutput> {
  return new Promise((resolve, reject) => {
    const options = { cwd, env, timeout: secondsMax * 1000, maxBuffer: 2 ** 26 }
    const child = execFile(command, args, options, (error, stdout, stderr) => {
      if (error === null) resolve({ stdout, stderr })
      else
        reject(new Error(`${[command, ...args].join(' ')}\n${stdout}${stderr}`, { cause: error }))
    })
    // The command may exit without reading stdin, so ignore write errors.
    child.stdin?.on('error', () => {}).end(input)
  })
}
