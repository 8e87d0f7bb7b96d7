import { ExitCode } from './frame/command.ts'
import { processTerminal } from './frame/terminal.ts'
import { runCommand } from './run-command.ts'
import { ignoreStraySignals } from './signals.ts'
import { standWhereCalled } from './stand-where-called.ts'

ignoreStraySignals()
standWhereCalled()
// What a program exits with that ends before it knows.
process.exitCode = ExitCode.failed
// A bundle is a script, which cannot wait at its top level.
void runCommand(process.argv.slice(2), processTerminal()).then((exitCode) => {
  process.exitCode = exitCode
})
