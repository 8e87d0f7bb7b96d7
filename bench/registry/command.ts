import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { startPeer } from '@samsa/test/peers/start-peer'
import { ServiceProcess } from '@samsa/test/service-process'
import { startSamsa } from '../compare/compared-brokers.ts'
import { describeSetup, markdownTable } from '../compare/markdown.ts'
import { samsaProgram } from '../compare/samsa-program.ts'
import { formatRow, type Row, type Target } from '../connect/rows.ts'
import { orderOfRound } from '../loads/rounds.ts'
import { warmUntilSteady } from '../loads/warm-up.ts'
import { median } from '../median.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { RECORD_HELP, recordTable } from '../record.ts'
import { residentMegabytesOf } from '../saturate/process-stats.ts'
import {
  type LookupRound,
  type LookupTarget,
  runLookups,
  type StoredSchema,
} from './lookup-load.ts'

const USAGE = `usage: pnpm bench compare-registry   (needs Go)
Measures the start time and memory of Samsa's schema registry, and compares its lookups by ID with those of AxonOps Schema
Registry, which is written in Go and here keeps its schemas only in memory. Takes about 2 minutes.
  --schemas N      Avro schemas of ten fields, each under its own subject (10000)
  --connections N  keep-alive connections, each with one request in flight (32)
  --rounds N       starts, and interleaved rounds (5)
  --seconds N      measured time in each round (2)
  --record         ${RECORD_HELP}`

const READY_MS_MAX = 500
const IDLE_MEGABYTES_MAX = 100
const LOOKUPS_TARGET: Target = ['≥', 0.5]
/** Time between the last start and the reading of the idle memory. */
const IDLE_MS = 10_000
const WARM_UP = { secondsMin: 3, secondsMax: 15 }
const REGISTRATIONS_IN_FLIGHT = 8

type Plan = Readonly<Record<'schemas' | 'connections' | 'rounds' | 'seconds', number>>

/** `pnpm bench compare-registry` */
export async function compareRegistry(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      schemas: { type: 'string', default: '10000' },
      connections: { type: 'string', default: '32' },
      rounds: { type: 'string', default: '5' },
      seconds: { type: 'string', default: '2' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const rows = await measure({
    schemas: parseNumberOption('--schemas', values.schemas, 1),
    connections: parseNumberOption('--connections', values.connections, 1),
    rounds: parseNumberOption('--rounds', values.rounds, 1),
    seconds: parseNumberOption('--seconds', values.seconds, 0.1),
  })
  process.stdout.write(`Medians. ${await describeSetup()}.\n\n${markdownTable(rows)}\n`)
  if (values.record) await recordTable('registry', rows)
}

async function measure(plan: Plan): Promise<readonly Row[]> {
  await using started = new AsyncDisposableStack()
  const data = mkdtempSync(join(tmpdir(), 'samsa-registry-'))
  started.defer(() => rmSync(data, { recursive: true, force: true, maxRetries: 3 }))
  const program = await samsaProgram()
  const broker = await startSamsa(['dev', '--port', '0', '--data', data], data, { program })
  started.defer(() => broker.stop())
  const peer = await startPeer('registry')
  started.defer(() => peer.remove())
  const properties = {
    listeners: 'http://127.0.0.1:0',
    'kafkastore.bootstrap.servers': broker.bootstrap,
  }
  const samsa = started.use(
    await ServiceProcess.start(['registry', 'start'], { entry: program.entry, properties }),
  )
  const peerSchemas = await registerSchemas(peer.url, plan.schemas)
  const schemas = await registerSchemas(samsa.url, plan.schemas)
  const startRows = await measureStarts(samsa, schemas, plan)
  const lookupRows = await measureLookups(
    [
      { url: samsa.url, pid: samsa.pid, schemas },
      { url: peer.url, pid: peer.pid, schemas: peerSchemas },
    ],
    plan,
  )
  return [['Measurement', 'Samsa', 'AxonOps', 'Ratio', 'Target'], ...startRows, ...lookupRows]
}

async function registerSchemas(url: string, count: number): Promise<readonly StoredSchema[]> {
  const schemas: StoredSchema[] = []
  const fields = Array.from({ length: 10 }, (_, at) => ({ name: `field${at}`, type: 'string' }))
  let nextIndex = 0
  const registerRest = async (): Promise<void> => {
    while (nextIndex < count) {
      const marker = `Event${nextIndex++}Value`
      const schema = JSON.stringify({ type: 'record', name: marker, fields })
      const response = await fetch(`${url}/subjects/${marker}/versions`, {
        method: 'POST',
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify({ schema }),
      })
      if (!response.ok) throw new Error(`${url} rejected a schema: ${await response.text()}`)
      schemas.push({ id: ((await response.json()) as StoredSchema).id, marker })
      if (schemas.length % 2000 === 0) progress(`${url}: ${schemas.length} schemas registered`)
    }
  }
  await Promise.all(Array.from({ length: REGISTRATIONS_IN_FLIGHT }, registerRest))
  return schemas
}

/** A start lasts from spawning the process until it has returned the last schema. */
async function measureStarts(
  samsa: ServiceProcess,
  schemas: readonly StoredSchema[],
  { rounds }: Plan,
): Promise<readonly Row[]> {
  const startsMs: number[] = []
  while (startsMs.length < rounds) {
    await samsa.kill('SIGTERM')
    const startMs = performance.now()
    await samsa.restart()
    await samsa.waitUntilReady(`${samsa.url}/schemas/ids/${schemas.at(-1)!.id}`)
    startsMs.push(performance.now() - startMs)
    progress(`Samsa: ready in ${startsMs.at(-1)!.toFixed(0)} ms`)
  }
  await sleep(IDLE_MS)
  const formatOwnRow = (name: string, value: number, max: number): Row => {
    const outcome = value <= max ? 'met' : 'missed'
    return [name, value.toFixed(0), '', '', `≤ ${max} ${outcome}`]
  }
  return [
    formatOwnRow('Ready, ms', median(startsMs), READY_MS_MAX),
    formatOwnRow('Idle memory (RSS), MB', residentMegabytesOf(samsa.pid), IDLE_MEGABYTES_MAX),
  ]
}

async function measureLookups(
  targets: readonly [samsa: LookupTarget, peer: LookupTarget],
  { connections, rounds, seconds }: Plan,
): Promise<readonly Row[]> {
  for (const target of targets) {
    const runWindow = async (length: number): Promise<number> =>
      (await runLookups(target, connections, length)).lookupsPerSecond
    await warmUntilSteady(target.url, [target.pid], WARM_UP, runWindow)
  }
  const results: [LookupRound[], LookupRound[]] = [[], []]
  for (let round = 0; round < rounds; round++) {
    for (const at of orderOfRound(round, targets.length)) {
      const result = await runLookups(targets[at]!, connections, seconds)
      results[at]!.push(result)
      progress(`${targets[at]!.url}: ${result.lookupsPerSecond.toFixed(0)} lookups/s`)
    }
  }
  const compare = (name: string, key: keyof LookupRound, target?: Target): Row => {
    const [samsa, other] = results.map((side) => median(side.map((round) => round[key])))
    return formatRow(name, { samsa: samsa!, apache: other! }, target)
  }
  return [
    compare('Lookups by ID per second', 'lookupsPerSecond', LOOKUPS_TARGET),
    compare('CPU µs per lookup', 'cpuMicrosecondsPerLookup'),
    compare('p99 ms', 'latencyP99Ms'),
    compare('Longest wait in a round, ms', 'longestWaitMs'),
  ]
}
