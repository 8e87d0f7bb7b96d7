import { fork } from 'node:child_process'
import { on } from 'node:events'
import { eventually } from '@samsa/test/eventually'
import type { Measurements } from '../cluster/figures.ts'
import { callAtFixedRate } from '../cluster/call-at-fixed-rate.ts'
import { progress } from '../progress.ts'
import { BenchTopics } from '../saturate/bench-topics.ts'
import { buildShapeBatch } from '../saturate/payload.ts'
import { cpuSecondsOf, residentMegabytesOf } from '../saturate/process-stats.ts'
import { produceFrame, ProduceLoad } from '../saturate/produce-load.ts'
import { SHAPES } from '../saturate/shapes.ts'
import { LoadStats } from '../saturate/load-stats.ts'
import type { SecurityBenchPlan } from './plan.ts'
import type { SecuredBroker } from './secured-brokers.ts'
import type { StormOptions, StormResult } from './storm-process.ts'

const TOPIC = 'healthy'
const REQUESTS_PER_SECOND = 500
const HANDSHAKE_MS_MAX = 5000
const RESPONSES_MS_MAX = 120_000

/**
 * Measures a normal client's latency before and during a TLS handshake storm. Resolves with a caption for the
 * results table.
 */
export async function compareStorm(
  plan: SecurityBenchPlan,
  figures: Measurements,
): Promise<string> {
  for (const side of plan.sides) {
    const topics = await BenchTopics.open(side.ssl)
    await topics.create(TOPIC, 1).finally(() => topics.close())
    await measureSide(side, plan, (figure, value) => figures.add(side.name, figure, value))
  }
  return [
    `A storm of ${plan.stormPerSecond} TLS 1.3 connections (X25519, AES-128-GCM) per second for ` +
      `${plan.stormSeconds} s; a handshake is abandoned after ${HANDSHAKE_MS_MAX / 1000} s.`,
    `The times are round trips of a client that sends ${REQUESTS_PER_SECOND} Produce requests of 1 KiB per second to the same listener.`,
    'In the control phase, the storm targets a dummy server that closes each connection after the ClientHello.',
  ].join('\n')
}

async function measureSide(
  side: SecuredBroker,
  plan: SecurityBenchPlan,
  add: (figure: string, value: number) => void,
): Promise<void> {
  const { stormPerSecond: perSecond, stormSeconds: seconds, warmSeconds } = plan
  const order = { port: side.ssl.port, perSecond, seconds, handshakeMsMax: HANDSHAKE_MS_MAX }
  const addTimes = (phase: string, tally: LoadStats): void => {
    add(`${phase}: p50 ms`, tally.quantile(0.5))
    add(`${phase}: p99 ms`, tally.quantile(0.99))
    add(`${phase}: max ms`, tally.quantile(1))
  }
  if (warmSeconds > 0) {
    progress(`${side.name}: warming up with a light storm`)
    // Warm up at a low handshake rate, so that the JIT compilers get CPU time and no backlog is left for the
    // baseline measurement.
    await underStorm(side, {
      ...order,
      perSecond: perSecond / 10,
      seconds: warmSeconds / (side.isJvm ? 3 : 6),
    })
  }
  const quiet = await roundTrips(side, (send) => send(seconds / 6))
  addTimes('quiet', quiet.tally)
  const control = await underStorm(side, { ...order, port: 'sink', seconds: seconds / 6 })
  addTimes('control', control.tally)
  progress(`${side.name}: ${seconds} s of storm`)
  const { result, tally } = await underStorm(side, order)
  addTimes('storm', tally)
  add('p99: storm ÷ quiet', tally.quantile(0.99) / quiet.tally.quantile(0.99))
  add('p99: storm ÷ control', tally.quantile(0.99) / control.tally.quantile(0.99))
  for (const count of ['offered', 'completed', 'closed', 'abandoned'] as const)
    add(`handshakes ${count}`, result[count])
  add('server: cores', result.serverCores)
  add('server: resident MB afterwards', residentMegabytesOf(side.pid))
  add('generator: connections per second', result.offered / seconds)
  add('generator: max delay behind schedule, ms', result.lateMs)
  add('generator: cores', result.cores)
}

interface Timed<Result> {
  readonly tally: LoadStats
  readonly result: Result
}

function underStorm(
  side: SecuredBroker,
  order: StormOptions,
): Promise<Timed<StormResult & { readonly serverCores: number }>> {
  return roundTrips(side, async (send) => {
    const child = fork(new URL('storm-process.ts', import.meta.url))
    const messages = on(child, 'message', { close: ['exit'] })
    const next = async (): Promise<unknown> => {
      const message = await messages.next()
      if (message.done === true) throw new Error('the storm process exited early')
      return message.value[0]
    }
    try {
      child.send(order)
      await next()
      const cpuBefore = cpuSecondsOf(side.pid)
      await send(order.seconds)
      const serverCores = (cpuSecondsOf(side.pid) - cpuBefore) / order.seconds
      return { ...((await next()) as StormResult), serverCores }
    } finally {
      child.kill()
    }
  })
}

/**
 * Connects a well-behaved producer and measures the round trip of every request, including late responses. The
 * callback gets a function that produces for a given number of seconds.
 */
async function roundTrips<Result>(
  side: SecuredBroker,
  use: (send: (seconds: number) => Promise<void>) => Promise<Result>,
): Promise<Timed<Result>> {
  const batch = buildShapeBatch({ ...SHAPES[0]!, recordBytes: 1024, recordsPerBatch: 1 }, 0)
  const tally = new LoadStats()
  let failure: Error | undefined
  const load = new ProduceLoad(
    side.ssl,
    produceFrame(TOPIC, [[0, batch]], 1),
    batch.length,
    tally,
    (error) => (failure ??= error),
  )
  let sent = 0
  const sendOne = (): void => {
    sent++
    load.sendOne()
  }
  const hasAllResponses = (): true | undefined => {
    if (failure !== undefined) throw failure
    return load.accepted === sent || undefined
  }
  try {
    sendOne()
    await eventually(`${side.name} responds to the first request`, hasAllResponses)
    tally.begin()
    const result = await use((seconds) => callAtFixedRate(REQUESTS_PER_SECOND, seconds, sendOne))
    await eventually(`${side.name} responds to all requests`, hasAllResponses, RESPONSES_MS_MAX)
    return { tally, result }
  } finally {
    load.destroy()
  }
}
