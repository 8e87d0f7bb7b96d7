import { spawn } from 'node:child_process'
import { once } from 'node:events'

/** Runs a program to completion and returns its stdout. Its stderr is passed through. */
export async function runTool(program: string, args: readonly string[]): Promise<string> {
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  const killChild = (): void => void child.kill()
  process.once('exit', killChild)
  let output = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text))
  const [code] = (await once(child, 'close')) as [number | null]
  process.removeListener('exit', killChild)
  if (code === 0) return output
  const shown = args.map((arg, index) => (args[index - 1] === '-cp' ? 'CLASS_PATH' : arg))
  throw new Error(`${program} ${shown.join(' ')} exited with code ${code}:\n${output}`)
}
