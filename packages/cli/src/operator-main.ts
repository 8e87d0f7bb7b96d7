/** Entry point of the operator bundle. It excludes the broker, which saves an operator a fifth of its memory. */
import { ExitCode } from './frame/command.ts'
import { runEntry } from './frame/run-entry.ts'
import { processTerminal } from './frame/terminal.ts'
import { operatorProcesses } from './operator-processes.ts'
import { ignoreStraySignals } from './signals.ts'

ignoreStraySignals()
const [, word, ...rest] = process.argv.slice(2)
const entry = operatorProcesses.find(({ words }) => words[1] === word)
process.exitCode = ExitCode.failed
if (entry !== undefined) {
  void runEntry(entry, rest, processTerminal()).then((exitCode) => {
    process.exitCode = exitCode
  })
}
