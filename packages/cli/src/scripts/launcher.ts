/** The entry point of `samsa.cjs`, which loads the one script that contains the command. */
import { importModule } from '../import-module.ts'
import type * as commands from './commands.ts'
import { scriptFor } from './script-for.ts'

void importModule(`./${scriptFor(process.argv.slice(2))}.cjs`).then((script) =>
  (script as typeof commands).runCommandLine(),
)
