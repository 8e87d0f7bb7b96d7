import { setTimeout as delay } from 'node:timers/promises'
import type { Admin, KnownTopic } from '@samsa/client'
import { buildShapeBatch } from '../saturate/payload.ts'
import { cpuSecondsOf } from '../saturate/process-stats.ts'
import { produceFrame, ProduceLoad } from '../saturate/produce-load.ts'
import { SHAPES } from '../saturate/shapes.ts'
import { LoadStats } from '../saturate/load-stats.ts'
import { callAtFixedRate } from './call-at-fixed-rate.ts'

const SHAPE = SHAPES.find(({ name }) => name === 'produce 1KiB p12')!
const CONNECTIONS = 4
const IN_FLIGHT = 4

export interface LeaderLoadOptions {
  /** Process IDs of all nodes. */
  readonly pids: readonly number[]
  readonly seconds: number
  /** Target produce rate. If absent, the load runs as fast as the brokers accept it. */
  readonly megabytesPerSecond?: number
}

/** Result of a produce load. Bytes are counted once, regardless of the replication factor. */
export interface LeaderLoadResult {
  readonly megabytesPerSecond: number
  readonly cpuSecondsPerGigabyte: number
  readonly latencyP99Ms: number
}

/**
 * Benchmarks an empty topic by repeatedly sending acks=all Produce requests to its partition leaders. Each request
 * has one full batch for each partition that the broker leads. Rejects if a request fails or the logs do not
 * contain exactly the acknowledged records.
 */
export async function loadLeaders(
  topic: KnownTopic,
  admin: Admin,
  options: LeaderLoadOptions,
): Promise<LeaderLoadResult> {
  const batch = buildShapeBatch(SHAPE, 0)
  const tally = new LoadStats()
  const failure = Promise.withResolvers<never>()
  const { brokers } = await admin.describeCluster()
  const leaders = [...Map.groupBy(topic.partitions, ({ leaderId }) => leaderId)].map(
    ([id, led]) => {
      const address = brokers.find(({ nodeId }) => nodeId === id)!
      const frame = produceFrame(
        topic.name,
        led.map(({ partition }) => [partition, batch]),
        -1,
      )
      const open = (): ProduceLoad =>
        new ProduceLoad(address, frame, batch.length * led.length, tally, failure.reject)
      return { led, loads: Array.from({ length: CONNECTIONS }, open) }
    },
  )
  const all = leaders.flatMap(({ loads }) => loads)
  const run = async (): Promise<void> => {
    if (options.megabytesPerSecond === undefined) {
      for (const load of all) load.start(IN_FLIGHT)
      await delay(options.seconds * 1000)
    } else {
      const perSecond =
        (options.megabytesPerSecond * 1e6) / (batch.length * topic.partitions.length)
      let round = 0
      await callAtFixedRate(perSecond, options.seconds, () => {
        for (const { loads } of leaders) loads[round % CONNECTIONS]!.sendOne()
        round++
      })
    }
    await Promise.all(all.map((load) => load.stop()))
  }
  const cpuSeconds = (): number => options.pids.reduce((sum, pid) => sum + cpuSecondsOf(pid), 0)
  const [beganMs, cpuBefore] = [performance.now(), cpuSeconds()]
  tally.begin()
  try {
    await Promise.race([run(), failure.promise])
  } finally {
    for (const load of all) load.destroy()
  }
  const result = {
    megabytesPerSecond: tally.payloadBytes / 1000 / (performance.now() - beganMs),
    cpuSecondsPerGigabyte: (cpuSeconds() - cpuBefore) / (tally.payloadBytes / 1e9),
    latencyP99Ms: tally.quantile(0.99),
  }
  for (const { led, loads } of leaders) {
    const sent = loads.reduce((sum, load) => sum + load.accepted, 0) * SHAPE.recordsPerBatch
    for (const { partition } of led) {
      const end = await admin.endOffset({ topic: topic.name, partition })
      if (end !== sent)
        throw new Error(`${topic.name}-${partition}: ${sent} records sent, ${end} in the log`)
    }
  }
  return result
}
