import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Admin, Producer } from '@samsa/client'
import { launchBrowser } from '@samsa/test/console-browser'
import { createClientOptions } from '@samsa/test/console-clients'
import { ServiceProcess } from '@samsa/test/service-process'
import { startSamsa } from '../compare/compared-brokers.ts'
import { describeSetup, markdownTable } from '../compare/markdown.ts'
import { samsaProgram } from '../compare/samsa-program.ts'
import type { Row } from '../connect/rows.ts'
import { parseNumberOption } from '../number-option.ts'
import { RECORD_HELP, recordTable } from '../record.ts'
import { residentMegabytesOf } from '../saturate/process-stats.ts'
import { measureFirstPage, measureLists, measureTail } from './pages.ts'
import { measureDelays, measureSearches } from './searches.ts'
import { type ConsoleSetup, formatFigure } from './setup.ts'

const IDLE_MS = 5000
const IDLE_MEGABYTES_MAX = 100

/** In the order in which they run. The lists come last, because their 5,000 topics would slow the broker. */
const parts: Readonly<Record<string, (setup: ConsoleSetup) => Promise<readonly Row[]>>> = {
  page: measureFirstPage,
  idle: measureIdle,
  tail: measureTail,
  search: measureSearches,
  delay: measureDelays,
  lists: measureLists,
}

const USAGE = `usage: pnpm bench console   (needs Chromium, at /usr/bin/chromium or SAMSA_CHROMIUM)
Measures the web console: its first page, memory, a live tail, searches, and lists of 5,000 topics and 1,000 groups. Takes
2 to 3 minutes.
  --only PART,…   any of ${Object.keys(parts).join(', ')} (all)
  --megabytes N   size of each searched topic (200)
  --rounds N      loads of each page, and runs of each search (3)
  --seconds N     length of the live tail (30)
  --record        ${RECORD_HELP}`

/** `pnpm bench console` */
export async function measureConsole(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      only: { type: 'string' },
      megabytes: { type: 'string', default: '200' },
      rounds: { type: 'string', default: '3' },
      seconds: { type: 'string', default: '30' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const names = values.only?.split(',') ?? Object.keys(parts)
  const unknown = names.find((name) => !Object.hasOwn(parts, name))
  if (unknown !== undefined) throw new Error(`--only: there is no part "${unknown}"; see --help`)
  if (values.record && values.only !== undefined)
    throw new Error('--record cannot be combined with --only')
  const rows = await measure(names, {
    megabytes: parseNumberOption('--megabytes', values.megabytes, 1),
    rounds: parseNumberOption('--rounds', values.rounds, 1),
    seconds: parseNumberOption('--seconds', values.seconds, 3),
  })
  process.stdout.write(`Medians. ${await describeSetup()}.\n\n${markdownTable(rows)}\n`)
  // The manual does not show the targets.
  if (values.record)
    await recordTable(
      'console',
      rows.map((row) => row.slice(0, 2)),
    )
}

async function measure(names: readonly string[], plan: ConsoleSetup['plan']): Promise<Row[]> {
  await using started = new AsyncDisposableStack()
  const folder = mkdtempSync(join(tmpdir(), 'samsa-console-'))
  started.defer(() => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const program = await samsaProgram()
  const data = join(folder, 'data')
  const broker = await startSamsa(['dev', '--port', '0', '--data', data], data, { program })
  started.defer(() => broker.stop())
  const service = started.use(
    await ServiceProcess.start(['console', '-b', broker.bootstrap, '-o', 'http.port=0'], {
      entry: program.entry,
    }),
  )
  const options = createClientOptions([broker.bootstrap])
  const admin = new Admin(options)
  started.defer(() => admin.close())
  const producer = started.use(new Producer(options))
  const browser = started.use(await launchBrowser())
  const setup = { plan, url: service.url, pid: service.pid, options, admin, producer, browser }
  const rows: Row[] = [['Measurement', 'Samsa', 'Target']]
  for (const [name, measurePart] of Object.entries(parts))
    if (names.includes(name)) rows.push(...(await measurePart(setup)))
  return rows
}

async function measureIdle({ pid }: ConsoleSetup): Promise<readonly Row[]> {
  await sleep(IDLE_MS)
  return [
    formatFigure('Idle memory (RSS), MB', residentMegabytesOf(pid), ['≤', IDLE_MEGABYTES_MAX]),
  ]
}
