import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Simulation, type VolumeImage } from '@samsa/testkit'
import { apacheSamples } from '@samsa/testkit/apache-samples'
import { LogDriver } from './log-driver.ts'
import { format } from './storage-node.ts'

/** The startup conditions to test: whether the last shutdown was clean, and whether checkpoint files exist. */
export const starts = ['clean', 'unclean', 'unclean, without checkpoints'] as const
export type Start = (typeof starts)[number]

/** Test data: a disk image of log directories after a clean shutdown. */
export interface Sample {
  readonly name: string
  readonly image: VolumeImage
}

const MARKER = '/data/.kafka_cleanshutdown'
/**
 * The partitions to test from `single-clean`, a data directory written by Apache Kafka. They are small, and
 * together have every type of file.
 */
const apachePartitions = [
  'codec-zstd-0',
  'compacted-0',
  'compacted-txn-0',
  'deleted-records-0',
  'epochs-0',
  'idempotent-0',
  'plain-0',
  'transactional-0',
]

/** Writes test log directories with every type of file and several segments. */
async function writeSample(driver: LogDriver): Promise<void> {
  for (let index = 0; index < 12; index += 1) {
    if (index % 4 === 3) driver.elect('t')
    await driver.append('t', { producer: 1 + (index % 2), count: 2 })
    await driver.append('u', { producer: 3, isTransactional: true })
    await driver.append('u', { codec: index % 5, count: 3, producer: 0 })
    if (index % 3 === 2) await driver.end('u', 3, index % 2 === 0 ? 'abort' : 'commit')
    if (index % 5 === 4) await driver.flush('u')
  }
  await driver.deleteRecords('t', 10)
  await driver.checkpoint()
  await driver.stop()
}

export async function ownSample(seed: number): Promise<Sample> {
  const simulation = new Simulation({ seed })
  const host = simulation.host('node')
  await format(simulation, host)
  const driver = new LogDriver(host, simulation.random('script'), {})
  await simulation.complete(async () => {
    await driver.start()
    await writeSample(driver)
  })
  return { name: 'samsa', image: host.volume.image() }
}

/** Returns a test log directory for each partition written by Apache Kafka. */
export async function readApacheSamples(): Promise<readonly Sample[]> {
  const directory = join(apacheSamples, 'single-clean', 'data', 'node1')
  const samples: Sample[] = []
  for (const partition of apachePartitions) {
    const simulation = new Simulation({ seed: 1 })
    const host = simulation.host('node')
    await format(simulation, host)
    host.volume.makeDirectories(`/data/${partition}`)
    for (const name of readdirSync(join(directory, partition))) {
      const bytes = readFileSync(join(directory, partition, name))
      host.volume.placeFile(`/data/${partition}/${name}`, bytes)
    }
    host.volume.placeFile(MARKER, Buffer.from('{"version":0,"brokerEpoch":5}'))
    samples.push({ name: partition, image: host.volume.image() })
  }
  return samples
}

/**
 * Returns the files to remove from a cleanly shut down log directory to simulate a startup condition, such as an
 * unclean shutdown.
 */
export function filesAbsentAt(start: Start): readonly string[] {
  if (start === 'clean') return []
  const markers = [MARKER, MARKER.replace('/data', '/more')]
  if (start === 'unclean') return markers
  return [...markers, '/data/recovery-point-offset-checkpoint']
}
