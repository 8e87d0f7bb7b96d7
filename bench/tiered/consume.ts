/** One consumer of remote records, against a plain download from S3 and against Apache Kafka with a folder. */
import type { Peer } from '@samsa/test/peers/start-peer'
import { type ComparedBroker, startApache } from '../compare/compared-brokers.ts'
import { formatRow, type Row, type Target } from '../connect/rows.ts'
import { orderOfRound } from '../loads/rounds.ts'
import { describeWarmUp, warmUntilSteady } from '../loads/warm-up.ts'
import { median } from '../median.ts'
import { progress } from '../progress.ts'
import { cpuSecondsOfAll } from '../saturate/process-stats.ts'
import { formatLoneRow, type TieredPlan } from './plan.ts'
import { createRemoteTopic, readSlice, type RemoteTopic, wholeOf } from './remote-topic.ts'
import {
  createFolder,
  removeInTurn,
  type Removable,
  requestS3,
  type StoreNode,
  TIERING_SOON,
} from './stores.ts'

interface Side {
  readonly name: string
  /** The broker, if there is one. */
  readonly pids: readonly number[]
  /** Reads all remote records once, and returns their size. */
  read(): Promise<number>
}

interface Figures {
  readonly megabytesPerSecond: number
  readonly cpuMsPerGigabyte: number
}

/** Adds Apache Kafka to `started`, whose owner removes it. */
export async function measureConsumer(
  node: StoreNode,
  topic: RemoteTopic,
  plan: TieredPlan,
  started: Removable[],
): Promise<readonly Row[]> {
  const samsa = consumerOf(node.broker, topic)
  if (node.s3 !== undefined) {
    const sides = [samsa, await downloaderOf(node.s3)]
    return formatRows('One consumer, S3, against curl', await measureSides(sides, plan), 0.7)
  }
  const sides = [samsa]
  if (plan.comparesApache) {
    const [data, tier] = [createFolder(), createFolder()]
    const starting = startApache(data.path, { tier: tier.path, config: TIERING_SOON })
    started.push(removeInTurn(() => starting.then((broker) => broker.stop()), tier))
    const apache = await starting
    sides.push(consumerOf(apache, await createRemoteTopic(apache, plan)))
  }
  const what = 'One consumer, folder, against Apache Kafka'
  return formatRows(what, await measureSides(sides, plan), 1)
}

function consumerOf({ name, pid }: ComparedBroker, topic: RemoteTopic): Side {
  return { name, pids: [pid], read: async () => (await readSlice(topic, wholeOf(topic))).bytes }
}

/** Downloads the segments whole, one after the other on one connection, and discards them. */
async function downloaderOf(s3: Peer<'s3'>): Promise<Side> {
  const listing = await requestS3(s3, ['?list-type=2'])
  const keys = listing.match(/(?<=<Key>)[^<]+\.log(?=<)/g) ?? []
  const flags = ['--write-out', '%{size_download} ', ...keys.flatMap(() => ['-o', '/dev/null'])]
  const read = async (): Promise<number> =>
    (await requestS3(s3, keys, flags)).split(' ').reduce((sum, size) => sum + Number(size), 0)
  return { name: 'curl', pids: [], read }
}

async function measureSides(sides: readonly Side[], plan: TieredPlan): Promise<Figures[]> {
  for (const side of sides) {
    const runWindow = async (seconds: number) => (await readFor(side, seconds)).megabytesPerSecond
    if (side.pids.length === 0) await side.read()
    else {
      const warmUp = await warmUntilSteady(side.name, side.pids, plan.warmUp, runWindow)
      progress(`one consumer: ${side.name}: warmed up for ${describeWarmUp(warmUp)}`)
    }
  }
  const rounds = sides.map((): Figures[] => [])
  for (let round = 0; round < plan.rounds; round++) {
    for (const at of orderOfRound(round, sides.length)) {
      const result = await readFor(sides[at]!, plan.seconds / 2)
      rounds[at]!.push(result)
      const rate = result.megabytesPerSecond.toFixed(0)
      progress(`one consumer: ${sides[at]!.name}: ${round + 1}/${plan.rounds}: ${rate} MB/s`)
    }
  }
  return rounds.map((each) => ({
    megabytesPerSecond: median(each.map((one) => one.megabytesPerSecond)),
    cpuMsPerGigabyte: median(each.map((one) => one.cpuMsPerGigabyte)),
  }))
}

/** Reads the records as often as it takes to fill the time. */
async function readFor(side: Side, seconds: number): Promise<Figures> {
  const [beganMs, cpuBefore] = [performance.now(), cpuSecondsOfAll(side.pids)]
  let bytes = 0
  do bytes += await side.read()
  while (performance.now() - beganMs < 1000 * seconds)
  return {
    megabytesPerSecond: bytes / 1000 / (performance.now() - beganMs),
    cpuMsPerGigabyte: (1e12 * (cpuSecondsOfAll(side.pids) - cpuBefore)) / bytes,
  }
}

function formatRows(what: string, [samsa, other]: readonly Figures[], ratioMin: number): Row[] {
  const row = (name: string, key: keyof Figures, target?: Target): Row =>
    other === undefined || other[key] === 0
      ? formatLoneRow(`${what}: ${name}`, samsa![key])
      : formatRow(`${what}: ${name}`, { samsa: samsa![key], apache: other[key] }, target)
  return [
    row('MB/s', 'megabytesPerSecond', ['≥', ratioMin]),
    row("broker's CPU ms/GB", 'cpuMsPerGigabyte'),
  ]
}
