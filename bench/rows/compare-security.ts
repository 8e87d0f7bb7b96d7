import { once } from 'node:events'
import tls from 'node:tls'
import type { EphemeralKeyInfo } from 'node:tls'
import { tlsClientOptions } from '@samsa/base/node'
import { apiVersionsApi, apiVersionsRequest } from '@samsa/protocol'
import type { SaslLogin } from '@samsa/security'
import { callAtFixedRate } from '../kafka/call-at-fixed-rate.ts'
import { connectTo } from '../kafka/clients.ts'
import { encodeFrame } from '../kafka/frame.ts'
import { LoadStats } from '../kafka/load-stats.ts'
import { buildShapeBatch } from '../kafka/payload.ts'
import { produceFrame, ProduceLoad } from '../kafka/produce-load.ts'
import { findShape } from '../kafka/shapes.ts'
import type { LoadTarget } from '../kafka/target.ts'
import { createTopic } from '../kafka/topics.ts'
import { runLoops } from '../loads/groups/coordinators.ts'
import { chooseListener, openLoad } from '../loads/kafka-load.ts'
import type { StormOptions } from '../loads/storm/storm-process.ts'
import { type Load, measure, session, type Side, startSides } from '../runner/measure.ts'
import { defineOptions } from '../runner/options.ts'
import { loopTimeOf, residentMegabytesOf, startMeter } from '../runner/process-stats.ts'
import { BEFORE, type Figures, prefixFigures, type Targets } from '../runner/results.ts'
import { type Benchmark, type Parts, runParts } from '../runner/run.ts'
import { defer, withScope } from '../runner/scope.ts'
import { APACHE, eachBuild, SAMSA, THREADED, WITH_THREADS } from '../sides/brokers.ts'
import { forkScript, nextMessage } from '../sides/processes.ts'
import { beforeOptions, samsaOptions, samsaProgram } from '../sides/samsa-program.ts'
import {
  createUser,
  MECHANISM,
  type SecuredBroker,
  startSecured,
} from '../sides/secured-brokers.ts'

const REQUESTS_PER_SECOND = 500
const HANDSHAKE_MS_MAX = 5000
/** A light storm gives the JIT compilers CPU time, and leaves no backlog for the quiet phase. */
const WARM_UP_RATE_SHARE = 0.1

const MAIN_CPU = 'main thread CPU ms each'
const LOGIN_TARGETS: Targets = { 'broker CPU ms each': '≤ 0.7×' }

const options = defineOptions({
  stormSeconds: [
    60,
    'duration of the handshake storm; the quiet and control phases take a sixth each',
  ],
  rate: [1000, 'connections per second during the storm'],
})

/** The storm runs last. The other parts warm up its code, and it leaves many sockets for the OS to clean up. */
const parts: Parts<readonly (SecuredBroker & Side)[]> = {
  async traffic(sides) {
    for (const name of ['produce 1KiB p12 TLS', 'consume 1KiB p12 TLS'])
      await measure({
        name,
        sides,
        load: (side) => openLoad(chooseListener(side, name), findShape(name)),
      })
  },
  async login(sides) {
    const logins = new Map<Side, SaslLogin>()
    for (const side of sides) logins.set(side, await createUser(side))
    for (const listener of ['SASL_PLAINTEXT', 'SASL_SSL'] as const)
      await measure({
        name: `Sequential ${MECHANISM} logins, ${listener}`,
        sides,
        load: (side) => (seconds) =>
          runLogins(side, { ...side.listeners[listener], login: logins.get(side) }, seconds),
        comparisons: [
          { side: SAMSA, base: APACHE, targets: LOGIN_TARGETS },
          { side: THREADED, base: APACHE, targets: { ...LOGIN_TARGETS, [MAIN_CPU]: '≤ 0.5' } },
          { side: SAMSA, base: BEFORE },
        ],
      })
  },
  storm: (sides) =>
    measure({
      name: `${options.rate} handshakes per second`,
      sides,
      load: openStorm,
      plan: { rounds: 1 },
      speedOf: (figures) => 1 / figures['p50 ms']!,
    }),
}

export const benchmark: Benchmark = {
  about: `Compares one node each of Samsa, Samsa with ${WITH_THREADS} and Apache Kafka, with the same RSA-2048 certificate.
A login lasts from connect to authentication, and the client computes its salted password once.
The storm opens TLS 1.3 connections (X25519, AES-128-GCM), and abandons a handshake after ${HANDSHAKE_MS_MAX / 1000} s.
Its times are those of a client that sends ${REQUESTS_PER_SECOND} Produce requests of 1 KiB per second
to the same listener. In the control phase, the storm targets a dummy server.`,
  options: [options, beforeOptions, samsaOptions],
  plan: { rounds: 3, seconds: 4, warmSeconds: 10, warmSecondsMax: 30 },
  parts: Object.keys(parts),
  async run() {
    // Java clients prefer this key exchange. Offered others, Samsa and Apache Kafka would choose different ones.
    tls.DEFAULT_ECDH_CURVE = 'X25519'
    const sides = await startSides({
      ...eachBuild(startSecured),
      [THREADED]: async () => startSecured(await samsaProgram(), { settings: [WITH_THREADS] }),
      [APACHE]: () => startSecured('apache'),
    })
    for (const side of sides)
      session.setup.add(`${side.name} negotiates ${await describeNegotiated(side.listeners.SSL)}`)
    await runParts(parts, sides)
  },
}

async function runLogins(
  broker: SecuredBroker,
  target: LoadTarget,
  seconds: number,
): Promise<Figures> {
  const { runningMs } = loopTimeOf(broker.pid)
  let count = 0
  const logIn = async (): Promise<void> => {
    const connection = await connectTo(target)
    connection.close()
    count++
  }
  const figures = await runLoops(broker.pids, seconds, [logIn])
  // A JVM's main thread only waits.
  const mainMs = loopTimeOf(broker.pid).runningMs - runningMs || Number.NaN
  return { ...figures, [MAIN_CPU]: mainMs / count }
}

async function describeNegotiated(target: LoadTarget): Promise<string> {
  const socket = tls.connect({
    host: target.host,
    port: target.port,
    ...tlsClientOptions(target.tls!),
  })
  // Wait for a response, so that the server also finishes its handshake and does not log a failure.
  socket.write(encodeFrame(apiVersionsApi, 0, apiVersionsRequest()))
  await once(socket, 'data', { signal: AbortSignal.timeout(30_000) })
  const group =
    (socket.getEphemeralKeyInfo() as EphemeralKeyInfo).name ??
    'a key exchange that Node.js does not report'
  const text = [socket.getProtocol(), socket.getCipher().standardName, group].join(', ')
  socket.destroy()
  return text
}

async function openStorm(broker: SecuredBroker): Promise<Load> {
  const { SSL: address } = broker.listeners
  const batch = buildShapeBatch({ recordBytes: 1024, recordsPerBatch: 1 }, 0)
  const frame = produceFrame((await createTopic(broker, 1)).name, [[0, batch]], 1)
  /** Measures the round trip of every request of a well-behaved producer, including late responses. */
  const runPhase = (
    seconds: number,
    storm?: Pick<StormOptions, 'perSecond' | 'port'>,
  ): Promise<[Figures, Figures]> =>
    withScope(async () => {
      const [tally, failure] = [new LoadStats(), Promise.withResolvers<never>()]
      const producer = new ProduceLoad(address, frame, batch.length, tally, failure.reject)
      defer(() => producer.destroy())
      await Promise.race([producer.sendCounted(1, 1), failure.promise])
      const order = { ...storm, seconds, handshakeMsMax: HANDSHAKE_MS_MAX }
      const [child] = storm
        ? await forkScript(new URL('../loads/storm/storm-process.ts', import.meta.url), [
            JSON.stringify(order),
          ])
        : []
      const stormed = child && nextMessage<Figures>(child)
      const read = startMeter(broker.pids)
      tally.begin()
      await callAtFixedRate(REQUESTS_PER_SECOND, seconds, () => producer.sendOne())
      const cores = read().cpuSeconds / seconds
      const [handshakes] = await Promise.race([
        Promise.all([stormed, producer.stop()]),
        failure.promise,
      ])
      return [
        tally.latencies,
        {
          ...handshakes,
          'server: cores': cores,
          'server: RSS MB afterwards': residentMegabytesOf(broker.pid),
        },
      ]
    })
  return async (seconds, isWarmUp) => {
    const { rate: perSecond, stormSeconds } = options
    if (isWarmUp)
      return (
        await runPhase(seconds, { port: address.port, perSecond: perSecond * WARM_UP_RATE_SHARE })
      )[0]
    const [quiet] = await runPhase(stormSeconds / 6)
    const [control] = await runPhase(stormSeconds / 6, { port: 'sink', perSecond })
    const [storm, others] = await runPhase(stormSeconds, { port: address.port, perSecond })
    const ratios = {
      'p99: storm ÷ quiet': storm['p99 ms']! / quiet['p99 ms']!,
      'p99: storm ÷ control': storm['p99 ms']! / control['p99 ms']!,
    }
    return {
      ...prefixFigures('storm', storm),
      ...prefixFigures('quiet', quiet),
      ...prefixFigures('control', control),
      ...ratios,
      ...others,
    }
  }
}
