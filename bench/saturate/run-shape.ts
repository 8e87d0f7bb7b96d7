import type { BenchTopics } from './bench-topics.ts'
import { FetchLoad } from './fetch-load.ts'
import { LoadStats } from './load-stats.ts'
import {
  type LoadTiming,
  type Measurement,
  measureLoads,
  type ShapeResult,
} from './measure-loads.ts'
import { buildShapeBatch } from './payload.ts'
import { produceFrame, ProduceLoad } from './produce-load.ts'
import type { WorkloadShape } from './shapes.ts'
import type { LoadTarget } from './target.ts'

export const LOAD_DEFAULTS = { connections: 4, inFlight: 4, consumeBytes: 600e6 } as const

export interface LoadOptions {
  readonly address: LoadTarget
  /** The broker's process ID. Without it, the broker's CPU time is not reported. */
  readonly pid: number | undefined
  readonly connections: number
  /** Produce requests in flight per connection. */
  readonly inFlight: number
  /** Amount of data that a consume workload reads repeatedly. */
  readonly consumeBytes: number
}

export type SaturateOptions = LoadOptions & LoadTiming

/** A benchmark workload whose topic exists, and is filled if the workload consumes it. */
export interface PreparedShape {
  /** Measures the workload. Can be called repeatedly. Rejects if a request fails. */
  run(timing: LoadTiming): Promise<ShapeResult>
  /** Deletes the topic. */
  drop(): Promise<void>
}

let topicCount = 0

/** Runs one benchmark workload against a temporary topic. Rejects if a request fails. */
export async function runShape(
  shape: WorkloadShape,
  options: SaturateOptions,
  topics: BenchTopics,
): Promise<ShapeResult> {
  const prepared = await prepareShape(shape, options, topics)
  try {
    return await prepared.run(options)
  } finally {
    await prepared.drop()
  }
}

export async function prepareShape(
  shape: WorkloadShape,
  options: LoadOptions,
  topics: BenchTopics,
  topicConfigs: Readonly<Record<string, string>> = {},
): Promise<PreparedShape> {
  const topic = `saturate-${process.pid}-${topicCount++}-${shape.name.replaceAll(' ', '-')}`
  const drop = (): Promise<void> => topics.drop(topic)
  await topics.create(topic, shape.partitions, topicConfigs)
  try {
    const prepare = shape.kind === 'produce' ? prepareProduce : prepareConsume
    return { run: await prepare(shape, options, topics, topic), drop }
  } catch (error) {
    await drop()
    throw error
  }
}

function prepareProduce(
  shape: WorkloadShape,
  options: LoadOptions,
  topics: BenchTopics,
  topic: string,
): PreparedShape['run'] {
  const batches = Array.from({ length: shape.partitions }, (_, index) =>
    buildShapeBatch(shape, index),
  )
  let accepted = 0
  return async (timing) => {
    let loads: readonly ProduceLoad[] = []
    const result = await measureLoads(
      planMeasurement(shape, options, batches[0]!, timing),
      (tally, onFailure) => (loads = produceLoads(options, topic, batches, tally, onFailure)),
    )
    accepted += loads.reduce((sum, load) => sum + load.accepted, 0)
    await checkEndOffsets(shape, topics, topic, accepted)
    return result
  }
}

function planMeasurement(
  shape: WorkloadShape,
  { address, inFlight, pid }: LoadOptions,
  batch: Uint8Array,
  { seconds, warmUpSeconds }: LoadTiming,
): Measurement {
  const brokers = { addresses: [address], pids: pid === undefined ? [] : [pid] }
  return { ...brokers, shape, batchBytes: batch.length, inFlight, seconds, warmUpSeconds }
}

function produceLoads(
  options: LoadOptions,
  topic: string,
  batches: readonly Uint8Array[],
  tally: LoadStats,
  onFailure: (error: Error) => void,
): ProduceLoad[] {
  const frame = produceFrame(topic, batches.entries(), 1)
  const bytes = batches.reduce((sum, batch) => sum + batch.length, 0)
  return Array.from(
    { length: options.connections },
    () => new ProduceLoad(options.address, frame, bytes, tally, onFailure),
  )
}

/** Verifies that the logs contain exactly the acknowledged records. */
async function checkEndOffsets(
  shape: WorkloadShape,
  topics: BenchTopics,
  topic: string,
  accepted: number,
): Promise<void> {
  const ends = await topics.endOffsets(topic, shape.partitions)
  const expected = accepted * shape.recordsPerBatch
  for (const end of ends ?? [-1]) {
    if (end !== expected) throw new Error(`${topic}: ${expected} records sent, ${end} in the log`)
  }
}

async function prepareConsume(
  shape: WorkloadShape,
  options: LoadOptions,
  topics: BenchTopics,
  topic: string,
): Promise<PreparedShape['run']> {
  const batch = buildShapeBatch(shape, 0)
  const batches = Array.from({ length: shape.partitions }, () => batch)
  const rounds = Math.ceil(options.consumeBytes / (batch.length * shape.partitions))
  await fill(options, topic, batches, rounds)
  await checkEndOffsets(shape, topics, topic, rounds)
  const { partitions, recordsPerBatch } = shape
  const target = { topic, partitions, batchBytes: batch.length, batchRecords: recordsPerBatch }
  return (timing) =>
    measureLoads(planMeasurement(shape, options, batch, timing), (tally, onFailure) =>
      Array.from(
        { length: options.connections },
        () => new FetchLoad(options.address, target, tally, onFailure),
      ),
    )
}

/** Fills the topic by sending the given number of Produce requests, each with one batch per partition. */
async function fill(
  options: LoadOptions,
  topic: string,
  batches: readonly Uint8Array[],
  rounds: number,
): Promise<void> {
  let failure: Error | undefined
  const [load] = produceLoads(
    { ...options, connections: 1 },
    topic,
    batches,
    new LoadStats(),
    (error) => (failure ??= error),
  )
  load!.startCounted(rounds, options.inFlight)
  while (load!.accepted < rounds && failure === undefined) {
    await new Promise((resolve) => setTimeout(resolve, 10))
  }
  load!.destroy()
  if (failure !== undefined) throw failure
}
