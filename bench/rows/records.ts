import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ServiceProcess } from '@samsa/test/service-process'
import { HOST, range } from '../kafka/clients.ts'
import { openTopic } from '../kafka/topics.ts'
import { measure, requirePeer, startSides } from '../runner/measure.ts'
import { defineOptions } from '../runner/options.ts'
import { exitedChildrenCpuSeconds, measureSeconds } from '../runner/process-stats.ts'
import { type Figures, prefixFigures, type Target, type Targets } from '../runner/results.ts'
import { type Benchmark, isChosen } from '../runner/run.ts'
import { createDirectory, own, runTool, withScope } from '../runner/scope.ts'
import { formatNumber } from '../runner/tables.ts'
import { type Broker, SAMSA, startDev } from '../sides/brokers.ts'
import { samsaCommand } from '../sides/processes.ts'
import { samsaOptions, samsaProgram } from '../sides/samsa-program.ts'
import { type RecordSample, recordSamples, SCHEMA_FORMATS } from '../loads/record-samples.ts'

const KCAT = 'kcat'

const options = defineOptions({ scale: [1, 'multiplies the number of records', 0.001] })

interface Commands {
  /** Each command is followed by the topic. */
  readonly produce: readonly string[]
  readonly consume: readonly string[]
}

export const benchmark: Benchmark = {
  about: `Compares the CPU time of samsa produce and samsa consume with kcat's, and with each kind of schema against none. The times
include the start of each command, which reads a file and writes one. Takes about two minutes, and needs kcat.`,
  options: [options, samsaOptions],
  plan: { rounds: 5, warmRounds: 1 },
  parts: Object.keys(recordSamples),
  async run() {
    const broker = await startDev()
    const { entry } = await samsaProgram()
    const properties = {
      listeners: `http://${HOST}:0`,
      'kafkastore.bootstrap.servers': broker.bootstrap,
    }
    const registry = await own(
      () => ServiceProcess.start(['registry', 'start'], { entry, properties }),
      (it) => it.remove(),
    )
    for (const [name, sample] of Object.entries(recordSamples))
      if (isChosen(name)) await withScope(() => measureSample(broker, registry.url, sample))
  },
}

async function measureSample(
  broker: Broker,
  registry: string,
  sample: RecordSample,
): Promise<void> {
  const directory = createDirectory()
  const [input, output] = [join(directory, 'input'), join(directory, 'output')]
  const count = Math.round(sample.count * options.scale)
  const lines = Buffer.from(
    range(count)
      .map((index) => `${sample.lineOf(index)}\n`)
      .join(''),
  )
  writeFileSync(input, lines)
  const sides = await startSides(await listSides(registry, sample, directory))
  const time = async (command: readonly string[], topic: string): Promise<Figures> => {
    const words = [input, output, ...command, topic, '-b', broker.bootstrap]
    const cpuBefore = exitedChildrenCpuSeconds()
    const seconds = await measureSeconds(() =>
      runTool('sh', ['-c', 'out=$1; shift; exec "$@" <"$0" >"$out"', ...words]),
    )
    return { 'CPU s': exitedChildrenCpuSeconds() - cpuBefore, s: seconds }
  }
  const both = (target: Target): Targets => ({ 'produce, CPU s': target, 'consume, CPU s': target })
  await measure({
    name: `${formatNumber(count)} records of ${Math.round(lines.length / count - 1)} B`,
    sides,
    load:
      ({ consume, name, produce }) =>
      async () => {
        const topic = (await openTopic(broker, 1)).name
        const produced = prefixFigures('produce', await time(produce, topic))
        const consumed = prefixFigures('consume', await time(consume, topic))
        if (!readFileSync(output).equals(lines))
          throw new Error(`${name}: the consumed records differ from the produced ones`)
        return { ...produced, ...consumed }
      },
    comparisons: [
      { side: SAMSA, base: KCAT, targets: both('≤ 1.5×') },
      ...SCHEMA_FORMATS.map(({ name }) => ({ side: name, base: SAMSA, targets: both('≤ 2×') })),
    ],
  })
}

async function listSides(
  registry: string,
  { schemas }: RecordSample,
  directory: string,
): Promise<Record<string, () => Commands | Promise<Commands>>> {
  const samsa = (await samsaCommand()).flat()
  const sides: Record<string, () => Commands | Promise<Commands>> = {
    async [KCAT]() {
      await requirePeer(runTool('kcat', ['-V']))
      return { produce: ['kcat', '-P', '-t'], consume: ['kcat', '-C', '-e', '-q', '-t'] }
    },
    [SAMSA]: () => ({ produce: [...samsa, 'produce'], consume: [...samsa, 'consume', '-e'] }),
  }
  if (schemas === undefined) return sides
  for (const { name, extension } of SCHEMA_FORMATS) {
    const file = join(directory, `schema.${extension}`)
    writeFileSync(file, schemas[extension])
    sides[name] = () => ({
      produce: [...samsa, 'produce', '--schema-registry', registry, '--value-schema', file],
      consume: [...samsa, 'consume', '-e', '--schema-registry', registry],
    })
  }
  return sides
}
