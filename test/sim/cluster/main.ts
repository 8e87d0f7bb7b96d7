/**
 * `pnpm sim:cluster [--seed S] [--seeds N] [--nodes N] [--moves] [--trace] [--bail]`: lets clusters of whole nodes live
 * through faults in simulation, with clients around them, and holds them to what they told those. 100 seeds
 * from 1 on, or the one that is named, and that one twice, to see that it is the same again. Prints what was
 * broken with the command that does it again, what was met and how often, and `N passed, N failed`; exits 1
 * unless all passed. `--trace` prints what happens, `--bail` ends with the first failure. With `--moves`
 * partitions and voters move all the while, among four nodes. `--processes N` runs so many seeds side by side.
 */
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { campaign, carryOut, type Order, type Outcome, replayOf } from './campaign.ts'

const SEEDS = 100
const PROGRESS_SEEDS = 25

const { values } = parseArgs({
  args: process.argv.slice(2).filter((word) => word !== '--'),
  options: {
    seed: { type: 'string' },
    seeds: { type: 'string' },
    nodes: { type: 'string' },
    processes: { type: 'string', default: `${availableParallelism()}` },
    moves: { type: 'boolean', default: false },
    trace: { type: 'boolean', default: false },
    bail: { type: 'boolean', default: false },
  },
})

function say(line: string): void {
  process.stdout.write(`${line}\n`)
}

const first = Number(values.seed ?? 1)
const seeds = Number(values.seeds ?? (values.seed === undefined ? SEEDS : 1))
const hasMoves = values.moves
const nodes = Number(values.nodes ?? (hasMoves ? 4 : 3))
if (!Number.isSafeInteger(first) || !(seeds >= 1) || !(nodes >= (hasMoves ? 4 : 1) && nodes <= 9)) {
  process.stderr.write(
    'Seeds are whole numbers, and a cluster has 1 to 9 nodes, 4 or more for moves.\n',
  )
  process.exit(2)
}

const startMs = performance.now()
const seen = new Map<string, number>()
const failedSeeds: number[] = []
let [passed, failed, simulatedMs] = [0, 0, 0]

function take(outcome: Outcome): void {
  const { failure, seed } = outcome
  simulatedMs += outcome.simulatedMs
  for (const [what, times] of outcome.seen) seen.set(what, (seen.get(what) ?? 0) + times)
  if (failure === undefined) passed++
  else {
    failed++
    failedSeeds.push(seed)
    const seconds = (outcome.simulatedMs / 1000).toFixed(3)
    say(
      `FAIL seed ${seed}, after ${seconds} s: ${failure}\n     ${replayOf({ seed, nodes, hasMoves })}`,
    )
  }
  if ((passed + failed) % PROGRESS_SEEDS === 0) say(`${passed + failed} of ${seeds} seeds`)
  if (values.bail && failed > 0) finish()
}

function finish(): never {
  for (const what of [...seen.keys()].sort()) {
    say(`${String(seen.get(what)).padStart(9)} times ${what}`)
  }
  const seconds = (performance.now() - startMs) / 1000
  say(`${(simulatedMs / 1000).toFixed(0)} simulated seconds in ${seconds.toFixed(0)} s`)
  if (failedSeeds.length > 0) say(`Failed seeds: ${failedSeeds.join(', ')}`)
  say(`\n${passed} passed, ${failed} failed`)
  process.exit(failed === 0 && passed === seeds ? 0 : 1)
}

// Whoever has no more time is told how it went so far.
process.once('SIGINT', finish)
process.once('SIGTERM', finish)

const orders: Order[] = Array.from({ length: seeds }, (_, index) => ({
  seed: first + index,
  nodes,
  hasMoves,
}))
if (seeds === 1) {
  const outcome = await carryOut(orders[0]!, values.trace ? say : undefined)
  take(outcome)
  const { hash } = await carryOut(orders[0]!)
  if (hash !== outcome.hash) {
    failed++
    say(`FAIL seed ${first} is another run the second time: ${outcome.hash} and ${hash}`)
  }
} else await campaign(orders, Math.max(1, Number(values.processes) || 1), take)
finish()
