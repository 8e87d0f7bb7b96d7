/**
 * `pnpm compat:migration [--separate] [--dynamic] [--keep] [SCENARIO…]`: runs Apache Kafka and Samsa nodes in one
 * cluster, following docs/operations/migrating.md. Each scenario starts with a new Apache Kafka cluster. Prints
 * each step as it ends, then a table and `N passed, N failed`. If a scenario fails, keeps its data and exits with
 * 1.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join as joinPath } from 'node:path'
import { type Columns, tableHead, tableRow } from '../../chaos/support/table-row.ts'
import { refreshBundle } from '../support/bundled-node.ts'
import { ServerClasses } from '../support/server-classes.ts'
import { ToolShell } from '../support/tool-shell.ts'
import { join } from './join.ts'
import { type Layout, MixedCluster } from './mixed-cluster.ts'
import { roll } from './roll.ts'
import type { Scene, Step } from './steps.ts'
import { unserved } from './unserved.ts'

const scenes: Readonly<Record<string, Scene>> = { roll, join, unserved }
const options = ['--separate', '--dynamic', '--keep']

const columns: Columns = [
  ['scenario', 8],
  ['steps', 5],
  ['seconds', 7],
  ['outcome', 0],
]

function say(line: string): void {
  process.stdout.write(`${line}\n`)
}

const secondsSince = (startMs: number): string => ((performance.now() - startMs) / 1000).toFixed(1)

interface Outcome {
  readonly row: string
  readonly hasPassed: boolean
}

async function play(kit: string, name: string, layout: Layout, keeps: boolean): Promise<Outcome> {
  const startMs = performance.now()
  const shell = await ToolShell.start(kit)
  const folder = await mkdtemp(joinPath(tmpdir(), 'samsa-migration-'))
  const cluster = new MixedCluster(kit, shell, folder, layout)
  let steps = 0
  let failure: string | undefined
  const step: Step = async (what, work) => {
    const told = await work().catch((error: unknown) => {
      failure = `failed: ${what.trim()}`
      throw error
    })
    steps++
    say(`${secondsSince(startMs).padStart(6)} s  ${what.padEnd(46)}  ${told ?? ''}`.trimEnd())
  }
  // Kill the nodes on interrupt: one that is frozen or has lost its quorum would outlive this command.
  const abandon = (): void => void cluster.kill().finally(() => process.exit(130))
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.removeAllListeners(signal).once(signal, abandon)
  say(`\n${name}, in ${folder}`)
  try {
    await step('Apache Kafka starts', () => cluster.found())
    await scenes[name]!(cluster, step)
  } catch (error) {
    failure ??= 'failed'
    say(`${failure}\n${error instanceof Error ? error.stack : String(error)}`)
  }
  await cluster.kill()
  await shell.close()
  if (failure === undefined && !keeps) await rm(folder, { recursive: true })
  const row = tableRow(columns, [name, steps, secondsSince(startMs), failure ?? 'passed'])
  return { row, hasPassed: failure === undefined }
}

function refuse(reason: string): never {
  const usage = [...options, ...Object.keys(scenes)].map((word) => `[${word}]`).join(' ')
  process.stderr.write(`${reason}. Usage: pnpm compat:migration ${usage}\n`)
  process.exit(2)
}

const words = process.argv.slice(2).filter((word) => word !== '--')
const named = words.filter((word) => !options.includes(word))
const unknown = named.find((word) => !Object.hasOwn(scenes, word))
if (unknown !== undefined) refuse(`unknown scenario or option ${unknown}`)
const kit =
  process.env['SAMSA_PEERS_KIT'] ??
  refuse('SAMSA_PEERS_KIT must point to the kit with Apache Kafka')
const layout = { isSeparate: words.includes('--separate'), isDynamic: words.includes('--dynamic') }

// Give the verifiable clients the same fast-start JVM options as the servers.
process.env['KAFKA_JVM_PERFORMANCE_OPTS'] ??= (await ServerClasses.of(kit)).options.join(' ')
await refreshBundle()
const outcomes: Outcome[] = []
for (const name of named.length > 0 ? named : Object.keys(scenes)) {
  outcomes.push(await play(kit, name, layout, words.includes('--keep')))
}
const failed = outcomes.filter(({ hasPassed }) => !hasPassed).length
say(['', tableHead(columns), ...outcomes.map(({ row }) => row)].join('\n'))
say(`\n${outcomes.length - failed} passed, ${failed} failed`)
process.exit(failed === 0 ? 0 : 1)
