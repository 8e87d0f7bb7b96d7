import type { BenchTopics } from './bench-topics.ts'
import { EndToEndLoad } from './end-to-end-load.ts'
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

export const LOAD_DEFAULTS = { inFlight: 4, consumeBytes: 600e6 } as const

export interface LoadOptions {
  readonly address: LoadTarget
  /** The broker's process ID. Without it, the broker's CPU time is not reported. */
  readonly pid: number | undefined
  /** Produce requests in flight per connection. */
  readonly inFlight: number
  /** Amount of data that a consume workload reads repeatedly. */
  readonly consumeBytes: number
  /** Whether to send no ApiVersions requests, and so to report no stalls. */
  readonly skipsStallProbe?: boolean
}

export type SaturateOptions = LoadOptions & LoadTiming

/** A benchmark workload whose topic exists, and is filled if the workload consumes it. */
export interface PreparedShape {
  readonly topic: string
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
    const prepare = {
      produce: prepareProduce,
      consume: prepareConsume,
      'end-to-end': prepareEndToEnd,
    }[shape.kind]
    return { topic, run: await prepare(shape, options, topics, topic), drop }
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
  return async (timing) => {
    const starts = await topics.endOffsets(topic, shape.partitions)
    const { accepted, result } = await measureProduce(shape, { ...options, ...timing }, topic)
    await checkEndOffsets(shape, topics, topic, accepted, starts)
    return result
  }
}

/** Measures a produce workload. `accepted` counts all successful requests, including those of the warm-up. */
export async function measureProduce(
  shape: WorkloadShape,
  options: SaturateOptions,
  topic: string,
): Promise<{ result: ShapeResult; accepted: number }> {
  const batches = Array.from({ length: shape.partitions }, (_, index) =>
    buildShapeBatch(shape, index),
  )
  const { connections } = shape
  let loads: readonly ProduceLoad[] = []
  const result = await measureLoads(
    planMeasurement(shape, options, batches[0]!, options),
    (tally, onFailure) =>
      (loads = produceLoads({ ...options, connections }, topic, batches, tally, onFailure)),
  )
  return { result, accepted: loads.reduce((sum, load) => sum + load.accepted, 0) }
}

function prepareEndToEnd(
  shape: WorkloadShape,
  options: LoadOptions,
  _topics: BenchTopics,
  topic: string,
): PreparedShape['run'] {
  const { connections, partitions, recordsPerBatch } = shape
  const batch = buildShapeBatch(shape, 0)
  const frames = Array.from({ length: partitions }, (_, partition) =>
    produceFrame(topic, [[partition, batch]], -1),
  )
  const target = {
    topic,
    partitions,
    batchBytes: batch.length,
    batchRecords: recordsPerBatch,
    producers: connections,
    frames,
    offsets: frames.map(() => 0),
  }
  return (timing) =>
    measureLoads(planMeasurement(shape, options, batch, timing), (tally, onFailure) => [
      new EndToEndLoad(options.address, target, tally, onFailure),
    ])
}

function planMeasurement(
  shape: WorkloadShape,
  { address, inFlight, pid, skipsStallProbe = false }: LoadOptions,
  batch: Uint8Array,
  timing: LoadTiming,
): Measurement {
  const brokers = {
    addresses: skipsStallProbe ? [] : [address],
    pids: pid === undefined ? [] : [pid],
  }
  return { ...timing, ...brokers, shape, batchBytes: batch.length, inFlight }
}

function produceLoads(
  options: LoadOptions & { readonly connections: number },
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

/** Verifies that the logs have grown by exactly the acknowledged records. */
async function checkEndOffsets(
  shape: WorkloadShape,
  topics: BenchTopics,
  topic: string,
  accepted: number,
  starts: readonly number[] = [],
): Promise<void> {
  const ends = await topics.endOffsets(topic, shape.partitions)
  const expected = accepted * shape.recordsPerBatch
  for (const [partition, end] of (ends ?? [-1]).entries()) {
    const added = end - (starts[partition] ?? 0)
    if (added !== expected)
      throw new Error(`${topic}: ${expected} records sent, ${added} in the log`)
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
  return (timing) => measureConsume(shape, { ...options, ...timing }, topic)
}

/** Measures a consume workload on a topic that is filled with the shape's first batch. */
export function measureConsume(
  shape: WorkloadShape,
  options: SaturateOptions,
  topic: string,
): Promise<ShapeResult> {
  const batch = buildShapeBatch(shape, 0)
  const { partitions, recordsPerBatch } = shape
  const target = { topic, partitions, batchBytes: batch.length, batchRecords: recordsPerBatch }
  return measureLoads(planMeasurement(shape, options, batch, options), (tally, onFailure) =>
    Array.from(
      { length: shape.connections },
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
