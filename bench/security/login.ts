import { randomUUID } from 'node:crypto'
import { createNodeDoors } from '@samsa/base/node'
import { ClientConnection } from '@samsa/client'
import { eventually } from '@samsa/test/eventually'
import { withAdmin } from '../cluster/clients.ts'
import type { Measurements } from '../cluster/figures.ts'
import { progress } from '../progress.ts'
import { cpuSecondsOf } from '../saturate/process-stats.ts'
import { LoadStats } from '../saturate/load-stats.ts'
import { securityOf, type LoadTarget } from '../saturate/target.ts'
import { type SecurityBenchPlan, interleaveRounds } from './plan.ts'
import { createScramLogin } from './authorized-user.ts'
import { MECHANISM } from './secured-brokers.ts'

const USER = 'bench'
const LISTENERS = [
  ['SASL_PLAINTEXT', 'saslPlaintext'],
  ['SASL_SSL', 'saslSsl'],
] as const

/** Connects and authenticates, and resolves with the elapsed milliseconds. */
type LogIn = (target: LoadTarget) => Promise<number>

/** Measures repeated SCRAM logins, without and with TLS. Resolves with the table's caption. */
export async function compareLogin(
  plan: SecurityBenchPlan,
  figures: Measurements,
): Promise<string> {
  const password = randomUUID()
  const logIn = await newClient(password)
  for (const side of plan.sides) {
    await withAdmin(side.bootstrap, (admin) =>
      admin.alterScramCredentials([{ user: USER, mechanism: MECHANISM, password }]),
    )
    await eventually(`${side.name} authenticates the new user`, () =>
      logIn(side.saslPlaintext).catch(() => undefined),
    )
  }
  for (const [protocol, listener] of LISTENERS) {
    for (const side of plan.sides) {
      const { requests } = await repeat(
        logIn,
        side[listener],
        plan.warmSeconds / (side.isJvm ? 4 : 12),
      )
      progress(`${side.name}: ${protocol}: warmed up with ${requests} logins`)
    }
    for (const side of interleaveRounds(plan)) {
      const cpuBefore = cpuSecondsOf(side.pid)
      const tally = await repeat(logIn, side[listener], plan.roundSeconds / 2)
      const cpuMs = (cpuSecondsOf(side.pid) - cpuBefore) * 1000
      figures.add(side.name, `${protocol}: p50 ms`, tally.quantile(0.5))
      figures.add(side.name, `${protocol}: p99 ms`, tally.quantile(0.99))
      figures.add(side.name, `${protocol}: server CPU ms per login`, cpuMs / tally.requests)
    }
  }
  return `Sequential ${MECHANISM} logins, timed from connect to authentication. The client computes its salted password once.`
}

async function newClient(password: string): Promise<LogIn> {
  const doors = createNodeDoors()
  const login = await createScramLogin(USER, password)
  const options = {
    net: doors.net,
    clock: doors.clock,
    clientId: 'bench',
    requestMsMax: 30_000,
    responseBytesMax: 65_536,
  }
  return async (target) => {
    const security = { ...securityOf(target), login }
    const beganMs = performance.now()
    const connection = await ClientConnection.open(target, { ...options, security })
    const tookMs = performance.now() - beganMs
    connection.close()
    return tookMs
  }
}

async function repeat(logIn: LogIn, target: LoadTarget, seconds: number): Promise<LoadStats> {
  const tally = new LoadStats()
  tally.begin()
  const endMs = performance.now() + seconds * 1000
  while (performance.now() < endMs) tally.addLatency(await logIn(target))
  return tally
}
