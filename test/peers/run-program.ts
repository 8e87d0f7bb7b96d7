import { execFile, type ExecFileOptions } from 'node:child_process'

/** A program and its arguments, in the order that `spawn` and `execFile` take them. */
export type Command = readonly [file: string, args: readonly string[]]

const OUTPUT_BYTES_MAX = 64 << 20
const SHOWN_CHARACTERS_MAX = 2000

/** What to install if a program is missing. */
const prerequisites: Readonly<Record<string, string>> = {
  mvn: 'Install Maven (Debian: maven)',
  micromamba: 'Install micromamba, a client of conda-forge, and add it to PATH',
  go: 'Install Go, version 1.26 or later',
  python3: 'Install Python 3 with its venv module (Debian: python3-venv)',
  'apt-get': 'This peer is unpacked from a Debian package, so use Debian or a container of it',
}

/** Runs a program and returns its trimmed stdout. An error has the end of the output, or says what to install. */
export function runProgram(
  file: string,
  args: readonly string[],
  options: ExecFileOptions = {},
): Promise<string> {
  return new Promise((resolve, reject) => {
    const all = { maxBuffer: OUTPUT_BYTES_MAX, ...options, encoding: 'utf8' } as const
    execFile(file, args, all, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout.trim())
      if (error.code === 'ENOENT') {
        const advice =
          prerequisites[file] ?? 'Check the environment variable that names its directory'
        return reject(new Error(`${file} was not found. ${advice}.`))
      }
      const output = `${stdout}${stderr}`.trim().slice(-SHOWN_CHARACTERS_MAX)
      reject(new Error(`${file} failed (${error.signal ?? error.code}):\n${output}`))
    }).stdin?.end()
  })
}
