/** Produce throughput and latency while segments are uploaded, against a node without tiered storage. */
import { callAtFixedRate } from '../cluster/call-at-fixed-rate.ts'
import { withCleanUp } from '../cluster/clusters.ts'
import { formatRow, type Row, type Target } from '../connect/rows.ts'
import { flushDisk, waitForIdleDisk } from '../loads/load-side.ts'
import { findShape } from '../loads/named-loads.ts'
import { describeRound, orderOfRound } from '../loads/rounds.ts'
import { median } from '../median.ts'
import { progress } from '../progress.ts'
import { BenchTopics } from '../saturate/bench-topics.ts'
import { measureLoads, type ShapeResult } from '../saturate/measure-loads.ts'
import { addressOf } from '../saturate/options.ts'
import { buildShapeBatch } from '../saturate/payload.ts'
import { frameForPartitions, ProduceLoad, sendRepeatedly } from '../saturate/produce-load.ts'
import { LOAD_DEFAULTS, measureProduce } from '../saturate/run-shape.ts'
import { formatLoneRow, type TieredPlan } from './plan.ts'
import { startNode, type StoreNode } from './stores.ts'

const SHAPE = findShape('produce 1KiB p12')
const BATCH = buildShapeBatch(SHAPE, 0)
/** Two parts of an upload. Larger segments would not roll within a round at the fixed rate. */
const SEGMENT_BYTES = 16 * 2 ** 20
const SEGMENT_BATCHES = Math.floor(SEGMENT_BYTES / BATCH.length)
const LEAD_IN_SECONDS = 1
const COPIED_METRIC = 'kafka_server_brokertopicmetrics_remotecopybytes_total'

type Load = (node: StoreNode, topic: string, plan: TieredPlan) => Promise<ShapeResult>

interface Round extends ShapeResult {
  /** The bytes that were copied by the end of the round, in percent of those in closed segments. */
  readonly copiedPercent: number
}

let topicCount = 0

export async function measureUploads(plan: TieredPlan): Promise<readonly Row[]> {
  const rows: Row[] = []
  await withCleanUp<StoreNode>(async (nodes) => {
    for (const store of [undefined, ...plan.stores])
      nodes.push(await startNode(store, plan.profileDirectory))
    const names = ['without tiering', ...plan.stores]
    const measure = async (what: string, load: Load, count: number): Promise<Round[][]> => {
      const rounds = nodes.map((): Round[] => [])
      for (let round = 0; round < count; round++) {
        for (const side of orderOfRound(round, nodes.length)) {
          const result = await runRound(nodes[side]!, side > 0, load, plan)
          rounds[side]!.push(result)
          progress(`${what}: ${names[side]}: ${round + 1}/${count}: ${describeRound(result)}`)
        }
      }
      return rounds
    }
    if (plan.warmUp.secondsMax > 0) await measure('warm-up', saturate, 1)
    for (const [what, load] of [
      ['Produce at saturation', saturate],
      [`Produce at ${plan.produceBytesPerSecond / 1e6} MB/s`, produceAtFixedRate],
    ] as const) {
      const [plain, ...tiered] = await measure(what, load, plan.rounds)
      for (const [at, rounds] of tiered.entries())
        rows.push(...formatRows(`${what}, ${plan.stores[at]}`, rounds, plain!))
    }
  })
  return rows
}

/** Each round has a new topic, whose deletion ends the uploads before the next side is measured. */
async function runRound(
  node: StoreNode,
  isTiered: boolean,
  load: Load,
  plan: TieredPlan,
): Promise<Round> {
  const topics = await BenchTopics.open(addressOf(node.broker.bootstrap))
  const topic = `bench-${topicCount++}`
  try {
    await topics.create(topic, SHAPE.partitions, {
      'segment.bytes': String(SEGMENT_BYTES),
      'remote.storage.enable': String(isTiered),
    })
    await staggerPartitions(node, topic)
    const result = await load(node, topic, plan)
    const copiedBytes = (await node.readMetrics()).get(`${COPIED_METRIC}{topic="${topic}"}`) ?? 0
    const ends = (await topics.endOffsets(topic, SHAPE.partitions))!
    const closedBatches = ends
      .map((end) => end / SHAPE.recordsPerBatch)
      .reduce((sum, batches) => sum + batches - (batches % SEGMENT_BATCHES), 0)
    await topics.drop(topic)
    await waitForIdleDisk([node.broker.dataDirectory])
    return {
      ...result,
      copiedPercent: (100 * copiedBytes) / (closedBatches * BATCH.length),
    }
  } finally {
    topics.close()
  }
}

/** Gives the partitions different amounts of data, so that they roll one after the other, from the round's start on. */
async function staggerPartitions({ broker }: StoreNode, topic: string): Promise<void> {
  const requests = Math.floor(SEGMENT_BATCHES / SHAPE.partitions)
  for (let count = 1; count < SHAPE.partitions; count++) {
    const frame = frameForPartitions(topic, count, BATCH)
    await sendRepeatedly(addressOf(broker.bootstrap), frame, requests)
  }
  await flushDisk(broker.dataDirectory)
}

const saturate: Load = async ({ broker: { bootstrap, pid } }, topic, { seconds }) => {
  const timing = { seconds, warmUpSeconds: LEAD_IN_SECONDS }
  const options = { ...LOAD_DEFAULTS, ...timing, address: addressOf(bootstrap), pid }
  return (await measureProduce(SHAPE, options, topic)).result
}

const produceAtFixedRate: Load = ({ broker: { bootstrap, pid } }, topic, plan) => {
  const address = addressOf(bootstrap)
  const frame = frameForPartitions(topic, SHAPE.partitions, BATCH)
  const requestBytes = BATCH.length * SHAPE.partitions
  const measurement = {
    ...{ shape: SHAPE, batchBytes: BATCH.length, inFlight: 1, addresses: [address], pids: [pid] },
    ...{ seconds: plan.seconds, warmUpSeconds: LEAD_IN_SECONDS },
  }
  return measureLoads(measurement, (tally, onFailure) => {
    const load = new ProduceLoad(address, frame, requestBytes, tally, onFailure)
    const stopping = new AbortController()
    const perSecond = plan.produceBytesPerSecond / requestBytes
    const send = (): void => load.sendOne()
    return [
      {
        get accepted() {
          return load.accepted
        },
        start: () => void callAtFixedRate(perSecond, Infinity, send, stopping.signal),
        stop: () => {
          stopping.abort()
          return load.stop()
        },
        destroy: () => {
          stopping.abort()
          load.destroy()
        },
      },
    ]
  })
}

function formatRows(what: string, tiered: readonly Round[], plain: readonly Round[]): Row[] {
  const copied = median(tiered.map(({ copiedPercent }) => copiedPercent || 0))
  const row = (name: string, figure: (round: Round) => number, target?: Target): Row =>
    formatRow(
      `${what}: ${name}`,
      { samsa: median(tiered.map(figure)), apache: median(plain.map(figure)) },
      // A round without uploads says nothing about the targets.
      copied > 0 ? target : undefined,
    )
  return [
    row('MB/s', (round) => round.megabytesPerSecond, ['≥', 0.85]),
    row('p99 ms', (round) => round.latencyP99Ms, ['≤', 1.3]),
    row("broker's CPU s/GB", (round) => round.serverCpuSecondsPerGigabyte!),
    row("event loop's CPU s/GB", (round) => round.mainThreadCpuSecondsPerGigabyte!),
    row('longest stall, ms', (round) => round.longestWaitMs),
    formatLoneRow(`${what}: closed segments copied by the end, %`, copied),
  ]
}
