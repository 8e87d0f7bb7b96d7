import { createMemoryPool, createMetrics } from '@samsa/base'
import { createNodeDoors, type NodeDoors } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import {
  type Finding,
  type FoundPartitions,
  type LogDependencies,
  repairPartition,
  verifyDirectory,
} from '@samsa/log/inspect'
import { createLogger } from '../create-logger.ts'
import { findingShape, findingText } from '../finding-text.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag } from '../frame/option.ts'
import { outputOption } from '../frame/output.ts'
import { list, number, object, string } from '../frame/shape.ts'
import { show } from '../frame/show.ts'
import { directoryWord, partitionOption } from '../partition-options.ts'
import { chosenPartitions, lockStopped } from '../stopped-directory.ts'

const json = object('', {
  findings: list('what a start does not put right', findingShape),
  repaired: list(
    'partitions, with --yes',
    object('', {
      partition: string('', 'orders-0'),
      lostBytes: number('that were taken out', 71),
      endOffset: number('where it ends now', 1200),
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
      about: 'do it; without, nothing is written and you are told what is wrong',
    }),
  },
  json,
  notes: `Batches that cannot be read are taken out of the log, which keeps its other batches with their offsets;
consumers step over the hole. Indexes, leader epochs and producer state are rebuilt. If records are lost,
the next start counts as unclean. Keep a copy first.

Repair only a partition that no other broker has intact: a repaired replica keeps its hole, also as leader.
If another broker leads the partition, move the damaged folder out of the log directory instead and start
the node, which then copies the partition from the leader.`,

  async run({ words, options, terminal }) {
    const doors = createNodeDoors()
    const isMeant = options.yes
    const stopped = await lockStopped(doors.disk, words.directory, isMeant)
    try {
      const partitions = chosenPartitions(stopped.partitions, options.partition)
      const isJson = options.output === 'json'
      const print = (text: string): void => {
        if (!isJson) void terminal.print(text)
      }
      const { findings, repaired, damaged } = await repair(doors, partitions, isMeant, print)
      if (isJson) await show(terminal, 'json', json, { findings, repaired }, () => '')
      if (damaged.length === 0) terminal.tell('There is nothing to repair.')
      else if (!isMeant) terminal.tell(`Nothing was written. With --yes: ${damaged.join(', ')}`)
      const isLeft = findings.some(({ remedy }) => remedy !== 'repair')
      return isLeft || repaired.length < damaged.length ? ExitCode.failed : ExitCode.done
    } finally {
      await stopped.release()
      await doors.compute.close()
    }
  },
})

/** With the names of all partitions that can be repaired. */
async function repair(
  doors: NodeDoors,
  partitions: FoundPartitions,
  isMeant: boolean,
  print: (text: string) => void,
): Promise<Repair & { readonly damaged: readonly string[] }> {
  const { directory, names } = partitions
  const tools = createBatchTools(loadNodeAccelerators())
  const findings: Finding[] = []
  await verifyDirectory(doors.disk, tools, partitions, (finding) => {
    if (finding.remedy === 'start') return
    findings.push(finding)
    print(findingText(finding, directory))
  })
  const damaged = names.filter((name) =>
    findings.some(
      ({ path, remedy }) => remedy === 'repair' && path.startsWith(`${directory}/${name}/`),
    ),
  )
  const dependencies: LogDependencies = {
    doors,
    ...tools,
    memory: createMemoryPool(),
    logger: createLogger('error'),
    metrics: createMetrics(),
  }
  const repaired: Repair['repaired'][number][] = []
  for (const name of isMeant ? damaged : []) {
    const { lostBytes, endOffset } = await repairPartition(dependencies, directory, name)
    const loss = lostBytes === 0 ? 'nothing was lost' : `${lostBytes} bytes were taken out`
    print(`${name}: repaired, ${loss}; it ends at offset ${endOffset}.\n`)
    repaired.push({ partition: name, lostBytes, endOffset })
  }
  return { findings, repaired, damaged }
}
