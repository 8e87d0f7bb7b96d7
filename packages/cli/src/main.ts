import { ExitCode } from './frame/command.ts'
import { processTerminal } from './frame/terminal.ts'
import { runCommand } from './run-command.ts'
import { ignoreStraySignals } from './frame/signals.ts'
import { restoreWorkingDirectory } from './frame/working-directory.ts'

ignoreStraySignals()
restoreWorkingDirectory()
// The exit code if the process ends before the command has finished.
process.exitCode = ExitCode.failed
// This file is bundled as CommonJS, so top-level await is not available.
void runCommand(process.argv.slice(2), processTerminal()).then((exitCode) => {
  process.exitCode = exitCode
})
