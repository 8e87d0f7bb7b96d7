import { mkdir, readdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { SAMSA_VERSION } from '@samsa/base'
import { CommandError } from '../frame/command-error.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { word } from '../frame/option.ts'
import { imageOption } from '../services/operator-options.ts'
import { describeSystemError } from '../frame/system-error.ts'

export const operatorChartCommand: Command = command({
  words: { directory: word('DIR', 'a new or empty directory', { completes: 'file' }) },
  options: imageOption,
  notes: `With its default values, the chart installs the same objects as samsa operator install. It takes the main values of
Strimzi's chart. helm upgrade also upgrades the CRDs, and helm uninstall keeps them and the clusters.`,
  examples: [
    { line: `samsa operator chart samsa-operator --image registry.example/samsa:${SAMSA_VERSION}` },
  ],

  async run({ words: { directory }, options: { image }, terminal }) {
    const { chartOf } = await import('@samsa/operator/install')
    const fail = (error: unknown): never => {
      throw new CommandError(
        `cannot write the chart to ${directory}: ${describeSystemError(error, 'no such directory')}.`,
      )
    }
    await mkdir(directory, { recursive: true }).catch(fail)
    // Helm would also install any template left over from an earlier chart.
    if ((await readdir(directory).catch(fail)).length > 0) {
      throw new CommandError(`${directory} is not empty. Remove it, or choose another directory.`)
    }
    for (const [name, text] of Object.entries(chartOf({ image, version: SAMSA_VERSION }))) {
      const path = join(directory, name)
      await mkdir(dirname(path), { recursive: true }).catch(fail)
      await writeFile(path, text).catch(fail)
    }
    terminal.printMessage(
      `Wrote the chart. To install it: helm install samsa ${directory} --namespace kafka --create-namespace`,
    )
    return ExitCode.done
  },
})
