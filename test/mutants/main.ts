/**
 * `pnpm mutants [NAME…]`: injects one bug at a time and runs the general-purpose suites until one of them fails.
 * Prints one row per mutant, and exits with 1 if a mutant survives. The names `controller`, `replication`,
 * `operations` and `recovery` select all mutants of that area.
 */
import { spawnSync } from 'node:child_process'
import process from 'node:process'
import { fileURLToPath } from 'node:url'
import { controllerMutants } from './controller-mutants.ts'
import { type Mutant, planted } from './mutant.ts'
import { mutants } from './mutants.ts'
import { operationsMutants, RATES_SUITE } from './operations-mutants.ts'
import { recoveryMutants } from './recovery-mutants.ts'
import { replicationMutants } from './replication-mutants.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const hook = new URL('load-hook.ts', import.meta.url).href
const SUITE_MS_MAX = 300_000

interface Suite {
  readonly name: string
  readonly words: readonly string[]
}

const vitest = (file: string): readonly string[] => [
  'node_modules/vitest/vitest.mjs',
  'run',
  '--bail=1',
  file,
]

/** Captures the line after the first `FAIL` in a suite's output. */
const COMPLAINT = /FAIL [^\n]*\n\s*([^\n]{1,110})/

/** Matches the line that test/sim/cluster/main.ts prints for a failed seed. */
const FAILED_SEED = /FAIL (seed \d+), after [\d.]+ s(: [^\n]{1,110})/

/** Suites for storage mutants, fastest first. */
const storageSuites: readonly Suite[] = [
  {
    name: 'crash at every disk operation',
    words: ['test/sim/storage/crash-log.ts', '--stride', '61', '--bail'],
  },
  {
    name: 'corruption sweep',
    words: ['test/sim/storage/sweep-corruption.ts', '--cases', '500', '--bail'],
  },
  {
    name: 'more storage crashes',
    words: ['test/sim/storage/crash-log.ts', '--stride', '7', '--seed', '2', '--bail'],
  },
  { name: 'log model', words: vitest('packages/log/test/model.test.ts') },
  { name: 'transaction model', words: vitest('packages/log/test/transactions.test.ts') },
]

const quorumSuites: readonly Suite[] = [
  {
    name: 'Raft core under faults',
    words: ['packages/raft/test/core/campaign.ts', '--seeds', '150', '--bail'],
  },
  {
    name: 'Raft core, more seeds',
    words: ['packages/raft/test/core/campaign.ts', '--seed', '151', '--seeds', '2000', '--bail'],
  },
]

const simulatedQuorum: Suite = {
  name: 'quorum simulation',
  words: ['test/sim/quorum/main.ts', '--seeds', '8', '--bail'],
}

const powerCuts: Suite = {
  name: 'quorum simulation, power loss',
  words: ['test/sim/quorum/main.ts', '--scenario', 'power-cuts', '--seed', '9', '--seeds', '150'],
}

const simulatedCluster: Suite = {
  name: 'cluster simulation',
  words: ['test/sim/cluster/main.ts', '--nodes', '3', '--seeds', '8', '--bail'],
}

const movingCluster: Suite = {
  name: 'simulated reassignments',
  words: ['test/sim/cluster/main.ts', '--moves', '--seeds', '100', '--bail'],
}

const recoverySuites: readonly Suite[] = [
  {
    name: 'simulated disasters',
    words: ['test/sim/cluster/main.ts', '--disasters', '--seeds', '99', '--bail'],
  },
  {
    name: 'controller unclean recovery',
    words: vitest('packages/metadata/test/controller/unclean-recovery.test.ts'),
  },
  { name: 'simulated outages', words: vitest('test/sim/outage.test.ts') },
]

const rates: Suite = { name: RATES_SUITE, words: vitest('test/sim/throttles.test.ts') }

/**
 * Model-based suites, selected by the path of the mutated file. They reach event orders that the cluster
 * simulation, with one fault at a time, rarely produces.
 */
const models: readonly (readonly [folder: RegExp, name: string, file: string])[] = [
  [/metadata/, 'controller invariants', 'packages/metadata/test/controller/invariants.test.ts'],
  [/metadata/, 'controller transcripts', 'packages/metadata/test/controller/transcripts.test.ts'],
  [
    /role|in-sync|partition-replicas/,
    'leader model',
    'packages/replica/test/partition/committed.property.test.ts',
  ],
  [
    /follower|stamp-batches/,
    'follower histories',
    'packages/replica/test/follower/histories.test.ts',
  ],
  [/fetch/, 'fetch model', 'packages/broker/test/replica/fetch-model.test.ts'],
  [/coordinator/, 'offset histories', 'packages/coordinator/test/offset-history.test.ts'],
]
const modelSuites = models.map(([folder, name, file]) => ({ folder, name, words: vitest(file) }))

/** Returns the general-purpose suites that cover the mutated code, in the order to run them. */
function suitesFor(mutant: Mutant): readonly Suite[] {
  const { file, likeliestSuite } = mutant
  if (recoveryMutants.includes(mutant)) return recoverySuites
  if (operationsMutants.includes(mutant))
    return [likeliestSuite === rates.name ? rates : movingCluster]
  if (controllerMutants.includes(mutant) || replicationMutants.includes(mutant)) {
    const suites = [...modelSuites.filter(({ folder }) => folder.test(file)), simulatedCluster]
    const rank = ({ name }: Suite): number => (name === likeliestSuite ? 0 : 1)
    return suites.sort((one, other) => rank(one) - rank(other))
  }
  if (file.startsWith('packages/raft/src/core/')) return [...quorumSuites, simulatedQuorum]
  return file.startsWith('packages/raft/')
    ? [simulatedQuorum, powerCuts]
    : [...storageSuites, powerCuts]
}

/** Runs a suite with the mutant injected. Returns its failure message, or undefined if it passes. */
function complaintOf({ words }: Suite, mutant: string): string | undefined {
  const { NODE_OPTIONS: options = '' } = process.env
  const { status, stdout, stderr } = spawnSync(process.execPath, words, {
    cwd: root,
    encoding: 'utf8',
    timeout: SUITE_MS_MAX,
    env: {
      // Each run loads the same hundreds of files. The cache is keyed by source text, so it does not hide the
      // mutation.
      NODE_COMPILE_CACHE: `${root}node_modules/.cache/mutants`,
      ...process.env,
      NODE_OPTIONS: `${options} --import ${hook}`.trim(),
      SAMSA_MUTANT: mutant,
    },
  })
  if (status === 0) return undefined
  if (/SyntaxError|ReferenceError/.test(stderr))
    throw new Error(`mutant ${mutant} is not valid code: ${stderr}`)
  const failedSeed = FAILED_SEED.exec(stdout)
  if (failedSeed !== null) return failedSeed.slice(1).join('')
  return (
    COMPLAINT.exec(stdout + stderr)?.[1] ?? (status === null ? 'timed out' : `exit code ${status}`)
  )
}

function say(line: string): void {
  process.stdout.write(`${line}\n`)
}

const parts = new Map([
  ['controller', controllerMutants],
  ['replication', replicationMutants],
  ['operations', operationsMutants],
  ['recovery', recoveryMutants],
])
const wanted = process.argv
  .slice(2)
  .filter((word) => word !== '--')
  .flatMap((word) => parts.get(word)?.map(({ name }) => name) ?? [word])
const chosen = mutants.filter(({ name }) => wanted.length === 0 || wanted.includes(name))
if (chosen.length < new Set(wanted).size) {
  process.stderr.write(
    `Unknown mutant. Available mutants: ${mutants.map(({ name }) => name).join(', ')}.\n`,
  )
  process.exit(2)
}
// Check first that every mutation applies. Otherwise a suite would fail on the missing text and seem to catch the
// mutant.
for (const mutant of chosen) planted(mutant)

/**
 * Whether each suite passes without a mutant; checked only after the suite has failed. A suite that always fails
 * does not count as catching anything.
 */
const soundness = new Map<string, boolean>()

/** Whether the suite passes without a mutant. If the failure names a seed, only that seed is run. */
function isSound({ name, words }: Suite, failure: string): boolean {
  const seed = /^seed (\d+)/.exec(failure)?.[1]
  const suite = {
    name,
    words: seed === undefined ? words : [...words, '--seed', seed, '--seeds', '1'],
  }
  const key = suite.words.join(' ')
  const known = soundness.get(key)
  if (known !== undefined) return known
  const complaint = complaintOf(suite, '')
  if (complaint !== undefined) say(`"${name}" fails without a mutant: ${complaint}`)
  soundness.set(key, complaint === undefined)
  return complaint === undefined
}

let alive = 0
for (const mutant of chosen) {
  const { name } = mutant
  const startMs = performance.now()
  let complaint: string | undefined
  const suite = suitesFor(mutant).find((one) => {
    complaint = complaintOf(one, name)
    return complaint !== undefined && isSound(one, complaint)
  })
  if (suite === undefined) alive += 1
  const seconds = ((performance.now() - startMs) / 1000).toFixed(0)
  say(
    `${name.padEnd(40)} ${(suite?.name ?? 'SURVIVED').padEnd(30)} ${seconds.padStart(4)} s  ${complaint ?? ''}`,
  )
}
say(`${chosen.length} mutants, ${chosen.length - alive} caught, ${alive} survived`)
process.exitCode = alive === 0 ? 0 : 1
