/** Produce throughput and latency while segments are uploaded, against a node without tiered storage. */
import { setTimeout as delay } from 'node:timers/promises'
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
import { cpuSecondsOf } from '../saturate/process-stats.ts'
import { frameForPartitions, ProduceLoad, sendRepeatedly } from '../saturate/produce-load.ts'
import { LOAD_DEFAULTS, measureProduce } from '../saturate/run-shape.ts'
import { formatLoneRow, type TieredPlan } from './plan.ts'
import { startNode, type StoreNode } from './stores.ts'

const SHAPE = findShape('produce 1KiB p12')
const BATCH = buildShapeBatch(SHAPE, 0)
const LEAD_IN_SECONDS = 1
/** Reading the metrics costs the broker CPU time, so it is done seldom. */
const POLL_MS = 300
const POLLS_MAX = 10
/** Nothing expires here, and frequent checks of local retention would count as a cost of copying. */
const DEFAULT_RETENTION_CHECK = 'log.retention.check.interval.ms=300000'
const COPIED_METRIC = 'kafka_server_brokertopicmetrics_remotecopybytes_total'

type Load = (node: StoreNode, topic: string, plan: TieredPlan) => Promise<ShapeResult>

interface Round extends ShapeResult {
  /** The bytes that were copied by the end of the round, in percent of those in closed segments. */
  readonly copiedPercent: number
  /** These two include the lead-in and, at a fixed rate, the copies that were running at the end. */
  readonly copiedBytes: number
  readonly cpuSeconds: number
}

let topicCount = 0

export function measureSaturation(plan: TieredPlan): Promise<readonly Row[]> {
  return compareStores('Produce at saturation', saturate, plan, (what, tiered, plain) =>
    formatRows(what, tiered, plain, ['≤', 1.3]),
  )
}

export function measureCopying(plan: TieredPlan): Promise<readonly Row[]> {
  const name = `Produce at ${plan.produceBytesPerSecond / 1e6} MB/s`
  return compareStores(name, produceAtFixedRate, plan, (what, tiered, plain) => [
    ...formatRows(what, tiered, plain, ['≤', 1.5]),
    formatCopyCost(what, tiered, plain),
  ])
}

async function compareStores(
  what: string,
  load: Load,
  plan: TieredPlan,
  format: (what: string, tiered: readonly Round[], plain: readonly Round[]) => Row[],
): Promise<readonly Row[]> {
  const names = ['without tiering', ...plan.stores]
  const rounds = names.map((): Round[] => [])
  await withCleanUp<StoreNode>(async (nodes) => {
    for (const store of [undefined, ...plan.stores])
      nodes.push(await startNode(store, plan.profileDirectory, [DEFAULT_RETENTION_CHECK]))
    if (plan.warmUp.secondsMax > 0)
      for (const [side, node] of nodes.entries()) await runRound(node, side > 0, saturate, plan)
    for (let round = 0; round < plan.rounds; round++) {
      for (const side of orderOfRound(round, nodes.length)) {
        const result = await runRound(nodes[side]!, side > 0, load, plan)
        rounds[side]!.push(result)
        progress(`${what}: ${names[side]}: ${round + 1}/${plan.rounds}: ${describeRound(result)}`)
      }
    }
  })
  return plan.stores.flatMap((store, at) =>
    format(`${what}, ${store}`, rounds[at + 1]!, rounds[0]!),
  )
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
      'segment.bytes': String(plan.segmentBytes),
      'remote.storage.enable': String(isTiered),
    })
    const segmentBatches = Math.floor(plan.segmentBytes / BATCH.length)
    if (!plan.rollsTogether) await staggerPartitions(node, topic, segmentBatches)
    const cpuSecondsBefore = cpuSecondsOf(node.broker.pid)
    const result = await load(node, topic, plan)
    const readCopiedBytes = async (): Promise<number> =>
      (await node.readMetrics()).get(`${COPIED_METRIC}{topic="${topic}"}`) ?? 0
    let copiedBytes = await readCopiedBytes()
    const ends = (await topics.endOffsets(topic, SHAPE.partitions))!
    const closedBatches = ends
      .map((end) => end / SHAPE.recordsPerBatch - 1)
      .reduce((sum, batches) => sum + batches - (batches % segmentBatches), 0)
    const closedBytes = closedBatches * BATCH.length
    const copiedPercent = (100 * copiedBytes) / closedBytes
    const pollsMax = isTiered && load === produceAtFixedRate ? POLLS_MAX : 0
    for (let polls = 0; polls < pollsMax && copiedBytes < closedBytes; polls++)
      copiedBytes = await delay(POLL_MS).then(readCopiedBytes)
    const cpuSeconds = cpuSecondsOf(node.broker.pid) - cpuSecondsBefore
    await topics.drop(topic)
    await waitForIdleDisk([node.broker.dataDirectory])
    return { ...result, copiedPercent, copiedBytes, cpuSeconds }
  } finally {
    topics.close()
  }
}

/** Gives the partitions different amounts of data, so that they roll one after the other, from the round's start on. */
async function staggerPartitions(
  { broker }: StoreNode,
  topic: string,
  segmentBatches: number,
): Promise<void> {
  const requests = Math.floor(segmentBatches / SHAPE.partitions)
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
    ...{ seconds: 2 * plan.seconds, warmUpSeconds: LEAD_IN_SECONDS },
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

/** Both sides take the same load, so the difference of their CPU times is the cost of all that tiering does. */
function formatCopyCost(what: string, tiered: readonly Round[], plain: readonly Round[]): Row {
  const name = `${what}: CPU s per GB copied`
  if (tiered.some(({ copiedBytes }) => copiedBytes === 0))
    return [name, 'a round copied nothing', '', '', '']
  const costs = tiered.map(
    ({ cpuSeconds, copiedBytes }, round) =>
      (cpuSeconds - plain[round]!.cpuSeconds) / (copiedBytes / 1e9),
  )
  const cost = median(costs)
  const range = `${Math.min(...costs).toFixed(1)} to ${Math.max(...costs).toFixed(1)}`
  return [name, `${cost.toFixed(1)} (${range})`, '', '', `≤ 3 s ${cost <= 3 ? 'met' : 'missed'}`]
}

function formatRows(
  what: string,
  tiered: readonly Round[],
  plain: readonly Round[],
  p99Target: Target,
): Row[] {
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
    row('p99 ms', (round) => round.latencyP99Ms, p99Target),
    row("broker's CPU s/GB", (round) => round.serverCpuSecondsPerGigabyte!),
    row("event loop's CPU s/GB", (round) => round.mainThreadCpuSecondsPerGigabyte!),
    row('longest stall, ms', (round) => round.longestWaitMs),
    formatLoneRow(`${what}: closed segments copied by the end, %`, copied),
  ]
}
