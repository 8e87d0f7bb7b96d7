import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../../../', import.meta.url))
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024

/** Runs a program in the repository root. Resolves with its stdout, or rejects with its stderr. */
export function runProgram(file: string, args: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { cwd: root, maxBuffer: OUTPUT_BYTES_MAX }
    const child = execFile(file, args, options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout.trim())
      else reject(new Error(`${file} ${args.join(' ')}: ${stderr}`, { cause: error }))
    })
    // Ignore EPIPE: if the program exits before reading all input, its exit code reports the failure.
    child.stdin?.on('error', () => {}).end(input)
  })
}

/** Runs the `samsa` command from the sources. */
export function runSamsa(args: readonly string[]): Promise<string> {
  return runProgram(process.execPath, ['packages/cli/bin/samsa.mjs', ...args])
}
