import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { runTool, type ToolOutcome } from './apache-tools.ts'
import type { ToolShell } from './tool-shell.ts'

/**
 * Matches the lines in which kafka-dump-log reports a problem; its exit code stays 0. For any segment that does not
 * start at offset 0, it also reports that the first offset follows −1, which is harmless.
 */
const PROBLEM =
  /isvalid: false|mismatch|\d is followed by|exception|error|not found|could not|unknown|invalid/i
const FIRST_OFFSET = /^ *-1 is followed by \d+$/
/** Matches the offset gaps that kafka-dump-log reports where the cleaner has removed whole batches. */
export const CLEANED_GAP: RegExp = /^ *\d+ is followed by \d+$/

export interface Dump {
  readonly files: readonly string[]
  readonly exitCode: number
  /** The lines of kafka-dump-log output that report a problem in a file. */
  readonly problems: readonly string[]
  readonly lines: readonly string[]
}

/** Lists the files under `data` whose partition directory matches `partitions` and whose name matches `files`. */
export async function filesIn(
  data: string,
  partitions: RegExp,
  files: RegExp,
): Promise<readonly string[]> {
  const all = await readdir(data, { recursive: true })
  return all
    .filter((path) => {
      const [partitionDirectory = '', file = ''] = path.split('/')
      return partitions.test(partitionDirectory) && files.test(file)
    })
    .map((path) => join(data, path))
    .toSorted()
}

/** Runs kafka-dump-log on all of the files at once. */
export async function dump(files: readonly string[], ...flags: readonly string[]): Promise<Dump> {
  const step = { tool: 'kafka-dump-log', arguments: ['--files', files.join(','), ...flags] }
  return parseDump(files, await runTool(step, { bootstrap: '', directory: '' }))
}

/** Runs kafka-dump-log on the files, in a JVM that is already running. */
export async function dumpBy(
  shell: ToolShell,
  files: readonly string[],
  ...flags: readonly string[]
): Promise<Dump> {
  const step = { tool: 'kafka-dump-log', arguments: ['--files', files.join(','), ...flags] }
  return parseDump(files, await shell.run(step, { bootstrap: '', controller: '', directory: '' }))
}

/** Parses the output of kafka-dump-log and extracts the reported problems. */
function parseDump(files: readonly string[], { exitCode, output }: ToolOutcome): Dump {
  const lines = output.split('\n')
  // Ignore record payloads, which may contain words that look like a problem report.
  const problems = lines.filter(
    (line) => PROBLEM.test(line.replace(/ payload: .*/, '')) && !FIRST_OFFSET.test(line),
  )
  return { files, exitCode, problems, lines }
}
