import { createMemoryPool, createMetrics } from '@samsa/base'
import { createNodeDoors, type NodeDoors } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import {
  type EndedTransaction,
  type Finding,
  formatOffsetRange,
  previewRepair,
  type FoundPartitions,
  type LogDependencies,
  repairPartition,
  verifyDirectory,
} from '@samsa/log/inspect'
import { createLogger } from '../frame/create-logger.ts'
import { findingShape, findingText } from '../node/finding-text.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, number, object, string } from '../frame/shape.ts'
import { directoryWord, partitionOption } from '../node/partition-options.ts'
import { selectPartitions, lockStoppedDirectory } from '../node/stopped-directory.ts'

const json = object('', {
  findings: list('problems in the log files that startup recovery does not fix', findingShape),
  repaired: list(
    'partitions that were repaired (with --yes)',
    object('', {
      partition: string('', 'orders-0'),
      lostBytes: number('bytes removed from the log', 71),
      endOffset: number('log end offset after the repair', 1200),
    }),
  ),
})

type Repair = (typeof json)['example']

export const logRepairCommand: Command = command({
  words: { directory: directoryWord },
  options: {
    partition: partitionOption,
    ...outputOption,
    yes: flag({
      short: 'y',
      about: 'apply the repair; without this option the command only reports problems',
    }),
  },
  json,
  notes: `Removes unreadable batches from the log, and accepts the loss of missing segments. The other batches keep their
offsets, and consumers skip the gap. Lost transaction markers are written again; a transaction whose outcome is
unknown is aborted. Indexes, leader epochs and producer state are rebuilt. Copy the directory first.

Repair a partition only if no other broker has an intact copy. If another broker leads the partition, move the corrupt
partition directory out of the log directory instead and start the node, which then replicates it from the leader.`,

  async run({ words, options, terminal }) {
    const doors = createNodeDoors()
    const isConfirmed = options.yes
    const stopped = await lockStoppedDirectory(doors.disk, words.directory, isConfirmed)
    try {
      const partitions = selectPartitions(stopped.partitions, options.partition)
      const isJson = options.output === 'json'
      const print = (text: string): void => {
        if (!isJson) void terminal.print(text)
      }
      const warn = (text: string): void => terminal.printMessage(text)
      const { findings, repaired, damaged } = await repair(
        doors,
        partitions,
        isConfirmed,
        print,
        warn,
      )
      if (isJson) await show(terminal, 'json', json, { findings, repaired }, () => '')
      if (damaged.length === 0) terminal.printMessage('Nothing to repair.')
      else if (!isConfirmed)
        terminal.printMessage(`Nothing was written. Use --yes to repair: ${damaged.join(', ')}`)
      const hasUnrepairable = findings.some(({ remedy }) => remedy === 'restore')
      return hasUnrepairable || repaired.length < damaged.length ? ExitCode.failed : ExitCode.done
    } finally {
      await stopped.release()
      await doors.compute.close()
    }
  },
})

/**
 * Verifies the partitions' logs, and repairs them if the user has confirmed the repair. The result's `damaged`
 * field lists the repairable partitions.
 */
async function repair(
  doors: NodeDoors,
  partitions: FoundPartitions,
  isConfirmed: boolean,
  print: (text: string) => void,
  warn: (text: string) => void,
): Promise<Repair & { readonly damaged: readonly string[] }> {
  const { directory } = partitions
  const tools = createBatchTools(loadNodeAccelerators())
  const findings: Finding[] = []
  await verifyDirectory(doors.disk, tools, partitions, (finding) => {
    if (finding.remedy === 'start') return
    findings.push(finding)
    print(findingText(finding, directory))
  })
  const repairable = findings.filter(({ remedy }) => remedy !== 'restore')
  const damaged = [
    ...new Set(repairable.map(({ path }) => path.slice(directory.length + 1).split('/')[0]!)),
  ]
  const dependencies: LogDependencies = {
    doors,
    ...tools,
    memory: createMemoryPool(),
    logger: createLogger('error'),
    metrics: createMetrics(),
  }
  const repaired: Repair['repaired'][number][] = []
  for (const name of damaged) {
    if (!isConfirmed) {
      for (const it of await previewRepair(dependencies, directory, name))
        warn(transactionText(name, it))
      continue
    }
    const { lostBytes, lostOffsets, transactions, endOffset } = await repairPartition(
      dependencies,
      directory,
      name,
    )
    for (const it of transactions) warn(transactionText(name, it))
    const missing = lostOffsets.map((range) => `${formatOffsetRange(range)} lost`).join(', ')
    const loss = lostBytes > 0 ? `${lostBytes} bytes removed` : missing || 'no data lost'
    print(`${name}: repaired, ${loss}; log end offset ${endOffset}.\n`)
    repaired.push({ partition: name, lostBytes, endOffset })
  }
  return { findings, repaired, damaged }
}

function transactionText(
  name: string,
  { firstOffset, outcome, producerId }: EndedTransaction,
): string {
  const effect =
    outcome === 'unknown'
      ? 'may have lost its marker, and its outcome is unknown. The repair aborts its records before the gap'
      : `has lost its ${outcome} marker. The repair writes it again`
  return `${name}: the transaction of producer ${producerId} at offset ${firstOffset} ${effect}.`
}
