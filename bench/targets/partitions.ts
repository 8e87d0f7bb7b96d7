/** The time to create, stop and start thousands of partitions, beside a flat script that only handles their files. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { SamsaProgram } from '../compare/samsa-program.ts'
import { flushDisk } from '../loads/load-side.ts'
import { BenchTopics } from '../saturate/bench-topics.ts'
import { createTopic, fill } from '../starts/served-topic.ts'
import { formatDirectory, StartedBroker } from '../starts/started-broker.ts'
import { listSides, type Operation, type OperationSides } from './operation-rounds.ts'

const TOPIC = 'partitions'
const RECORD_BYTES = 100
/** The sizes of a stopped partition's files. The list is fixed, so that the floor is the same for every build. */
const FLAT_FILE_BYTES = {
  log: 170,
  index: 0,
  timeindex: 12,
  snapshot: 10,
  epochs: 8,
  metadata: 43,
  manifest: 64,
}

export function definePartitionsOperation(count: number): Operation {
  const partitions = `${count.toLocaleString('en-US')} partitions`
  return {
    figures: [
      { name: `Create, write and stop, ${partitions}`, unit: 's', floorRatioMax: 4 },
      { name: `Create and write to ${partitions}`, unit: 's' },
      { name: `Shutdown time, ${partitions}`, unit: 's' },
      { name: `Start time, ${partitions}`, unit: 's', floorRatioMax: 3 },
      { name: `Start time after a kill, ${partitions}`, unit: 's' },
    ],
    // Every round's files are kept until the end, because ext4 creates files slowly after many were deleted.
    withSides: (brokers, use) =>
      withFolder((folder) => {
        const sides: OperationSides = { floor: () => runFlatScript(folder, count) }
        for (const [name, broker] of listSides(brokers))
          sides[name] = () => runBroker(broker, folder, count)
        return use(sides)
      }),
  }
}

/** Runs the callback with a temporary directory, which is removed at the latest when this process exits. */
export async function withFolder(use: (folder: string) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-operation-'))
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  const interrupted = (): void => process.exit(130)
  process.once('exit', remove).once('SIGINT', interrupted).once('SIGTERM', interrupted)
  try {
    await use(folder)
  } finally {
    process.off('SIGINT', interrupted).off('SIGTERM', interrupted)
    remove()
    await flushDisk(tmpdir())
  }
}

/** Returns the seconds that `work` takes. Earlier writes are flushed first, so that it does not pay for them. */
async function time(work: () => unknown): Promise<number> {
  await flushDisk(tmpdir())
  const beganMs = performance.now()
  await work()
  return (performance.now() - beganMs) / 1000
}

async function runBroker(
  broker: 'apache' | SamsaProgram,
  folder: string,
  count: number,
): Promise<readonly number[]> {
  const directory = await formatDirectory(folder)
  const write = (): Promise<void> => fill(directory.port, TOPIC, count, 1, RECORD_BYTES, 1)
  const restart = async (endOffset: number): Promise<StartedBroker> => {
    await flushDisk(folder)
    const started = await StartedBroker.start(broker, directory, TOPIC, count)
    const topics = await BenchTopics.open({ host: '127.0.0.1', port: directory.port })
    const ends = await topics.endOffsets(TOPIC, count).finally(() => topics.close())
    if (ends?.every((end) => end === endOffset) === true) return started
    await started.kill()
    throw new Error(`after a restart, not every partition ends at offset ${endOffset}`)
  }
  const empty = await StartedBroker.start(broker, directory, TOPIC, 0)
  // The first topic waits until the broker is unfenced.
  await createTopic(directory.port, 'first', 1)
  let stop = 0
  const total = await time(async () => {
    await createTopic(directory.port, TOPIC, count)
    await write()
    const writtenMs = performance.now()
    await empty.stop()
    stop = (performance.now() - writtenMs) / 1000
  })
  const afterStop = await restart(1)
  const seconds = [total, total - stop, stop, afterStop.startMs / 1000]
  // Apache Kafka's recovery would be the longest part of a round, and the manual does not show it.
  if (broker === 'apache') {
    await afterStop.kill()
    return [...seconds, Number.NaN]
  }
  await write()
  await afterStop.kill()
  const afterKill = await restart(2)
  await afterKill.kill()
  return [...seconds, afterKill.startMs / 1000]
}

/** Writes the files with synchronous calls and one `syncfs`, and then reads them all. No process has to start. */
async function runFlatScript(folder: string, count: number): Promise<readonly number[]> {
  const root = mkdtempSync(join(folder, 'flat-'))
  const files = Object.entries(FLAT_FILE_BYTES).map(([name, bytes]) => ({
    name,
    content: Buffer.alloc(bytes, 'x'),
  }))
  const write = await time(() => {
    for (let partition = 0; partition < count; partition++) {
      mkdirSync(`${root}/${partition}`)
      for (const { content, name } of files) writeFileSync(`${root}/${partition}/${name}`, content)
    }
    return flushDisk(root)
  })
  const read = await time(() => {
    for (const partition of readdirSync(root))
      for (const name of readdirSync(`${root}/${partition}`))
        readFileSync(`${root}/${partition}/${name}`)
  })
  return [write, Number.NaN, Number.NaN, read, read]
}
