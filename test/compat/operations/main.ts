/**
 * `pnpm compat:operations`: uses Apache Kafka's tools to upgrade features, reassign partitions and change voters,
 * first on an Apache Kafka cluster and then on a Samsa cluster. Prints one line per command, then `N passed, N
 * failed`. If exit codes or output differ unintentionally, keeps the data and exits with 1.
 */
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Program } from '../migration/mixed-cluster.ts'
import type { ToolOutcome } from '../support/apache-tools.ts'
import { refreshBundle } from '../support/bundled-node.ts'
import { ToolShell } from '../support/tool-shell.ts'
import { askings, play } from './play.ts'
import { Stage } from './stage.ts'
import { verdictOf } from './verdict.ts'

function say(line: string): void {
  process.stdout.write(`${line}\n`)
}

/** Yields the outcome of each command. Ends early if the setup for the next command fails. */
async function* outcomesOn(kit: string, program: Program): AsyncGenerator<ToolOutcome> {
  const own = join(folder, program.toLowerCase())
  await mkdir(own)
  const shell = await ToolShell.start(kit)
  const stage = new Stage(kit, shell, own, program)
  const abandon = (): void => void stage.kill().finally(() => process.exit(130))
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.removeAllListeners(signal).once(signal, abandon)
  }
  say(`${program}, in ${own}`)
  try {
    yield* play(stage)
  } catch (error) {
    say(`the scenario ended early: ${error instanceof Error ? error.stack : String(error)}`)
  } finally {
    await stage.kill()
    await shell.close()
  }
}

const peersKit = process.env['SAMSA_PEERS_KIT']
if (peersKit === undefined) {
  process.stderr.write('SAMSA_PEERS_KIT must point to the kit with Apache Kafka\n')
  process.exit(2)
}
const folder = await mkdtemp(join(tmpdir(), 'samsa-operations-'))
await refreshBundle()
const theirs = await Array.fromAsync(outcomesOn(peersKit, 'Apache'))
let [at, passed] = [0, 0]
for await (const ours of outcomesOn(peersKit, 'Samsa')) {
  const [asking, apache] = [askings[at]!, theirs[at++]]
  if (apache === undefined) break
  const { hasPassed, remarks } = verdictOf(asking, apache, ours)
  if (hasPassed) passed++
  say([`${hasPassed ? 'ok    ' : 'FAILED'}  ${asking.command}`, ...remarks].join('\n          '))
}
const failed = askings.length - passed
if (failed === 0) await rm(folder, { recursive: true })
say(`\n${passed} passed, ${failed} failed`)
process.exit(failed === 0 ? 0 : 1)
