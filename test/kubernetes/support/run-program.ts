import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../../../', import.meta.url))
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024

/** In the root of the repository. Resolves with its stdout, and rejects with its stderr. */
export function runProgram(file: string, words: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { cwd: root, maxBuffer: OUTPUT_BYTES_MAX }
    const child = execFile(file, words, options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout.trim())
      else reject(new Error(`${file} ${words.join(' ')}: ${stderr}`, { cause: error }))
    })
    // Where it ends before it has read all, its exit code says why.
    child.stdin?.on('error', () => {}).end(input)
  })
}

/** From the sources. */
export function runSamsa(words: readonly string[]): Promise<string> {
  return runProgram(process.execPath, ['packages/cli/bin/samsa.mjs', ...words])
}
