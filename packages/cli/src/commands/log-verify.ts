import { formatCount } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import { type Finding, verifyDirectory } from '@samsa/log/inspect'
import { verifyMetadata } from '@samsa/broker/inspect'
import { jsonLine } from '../node/fact-text.ts'
import { findingShape, findingText } from '../node/finding-text.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { outputOption } from '../frame/output.ts'
import { directoryWord, partitionOption } from '../node/partition-options.ts'
import { selectPartitions, lockStoppedDirectory } from '../node/stopped-directory.ts'

export const logVerifyCommand: Command = command({
  words: { directory: directoryWord },
  options: { partition: partitionOption, ...outputOption },
  jsonLines: findingShape,
  notes: `Checks the CRC and offsets of every batch, and compares indexes, leader epochs, producer state and checkpoints with
the log. Writes nothing. Exits with 1 if it finds corruption that startup recovery does not fix.`,

  async run({ words, options, terminal }) {
    const isJson = options.output === 'json'
    const { disk } = createNodeDoors()
    const stopped = await lockStoppedDirectory(disk, words.directory, false)
    try {
      const partitions = selectPartitions(stopped.partitions, options.partition)
      const { directory } = partitions
      let damaged = 0
      const report = (finding: Finding): void => {
        if (finding.remedy !== 'start') damaged += 1
        void terminal.print(isJson ? jsonLine({ ...finding }) : findingText(finding, directory))
      }
      const tools = createBatchTools(loadNodeAccelerators())
      const found = await verifyDirectory(disk, tools, partitions, report)
      await verifyMetadata(disk, tools, partitions, report)
      const read = `${formatCount(found.partitions, 'partition')}, ${formatCount(found.batches, 'batch')}`
      const result = damaged === 0 ? 'OK' : formatCount(damaged, 'problem')
      terminal.printMessage(`${read}: ${result}`)
      return damaged === 0 ? ExitCode.done : ExitCode.failed
    } finally {
      await stopped.release()
    }
  },
})
