/**
 * `pnpm mutants [NAME…]`: injects one bug at a time and runs the general-purpose suites until one of them fails.
 * Prints one row per mutant, and exits with 1 if a mutant survives. The names `controller`, `replication`,
 * `operations` and `recovery` select all mutants of that area.
 */
import { spawnSync } from 'node:child_process'
import process from 'node:process'
import { fileURLToPath } from 'node:url'
import { controllerMutants } from './controller-mutants.ts'
import { type Mutant, applyMutant } from './mutant.ts'
import { mutants } from './mutants.ts'
import { operationsMutants, RATES_SUITE } from './operations-mutants.ts'
import { recoveryMutants } from './recovery-mutants.ts'
import { replicationMutants } from './replication-mutants.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const hook = new URL('load-hook.ts', import.meta.url).href
const SUITE_MS_MAX = 300_000

interface Suite {
  readonly name: string
  readonly args: readonly string[]
}

const vitest = (file: string): readonly string[] => [
  'node_modules/vitest/vitest.mjs',
  'run',
  '--bail=1',
  file,
]

/** Captures the line after the first `FAIL` in a suite's output. */
const FAILURE_MESSAGE = /FAIL [^\n]*\n\s*([^\n]{1,110})/

/** Matches the line that test/sim/cluster/main.ts prints for a failed seed. */
const FAILED_SEED = /FAIL (seed \d+), after [\d.]+ s(: [^\n]{1,110})/

/** The test suites that should catch bugs injected into the storage engine, fastest first. */
const storageSuites: readonly Suite[] = [
  {
    name: 'crash at every disk operation',
    args: ['test/sim/storage/crash-log.ts', '--stride', '61', '--bail'],
  },
  {
    name: 'corruption sweep',
    args: ['test/sim/storage/sweep-corruption.ts', '--cases', '500', '--bail'],
  },
  { name: 'log recovery tests', args: vitest('packages/log/test/recovery.test.ts') },
  {
    name: 'more storage crashes',
    args: ['test/sim/storage/crash-log.ts', '--stride', '7', '--seed', '2', '--bail'],
  },
  { name: 'log model', args: vitest('packages/log/test/model.test.ts') },
  { name: 'transaction model', args: vitest('packages/log/test/transactions.test.ts') },
]

const quorumSuites: readonly Suite[] = [
  {
    name: 'Raft core under faults',
    args: ['packages/raft/test/core/campaign.ts', '--seeds', '150', '--bail'],
  },
  {
    name: 'Raft core, more seeds',
    args: ['packages/raft/test/core/campaign.ts', '--seed', '151', '--seeds', '2000', '--bail'],
  },
]

const simulatedQuorum: Suite = {
  name: 'quorum simulation',
  args: ['test/sim/quorum/main.ts', '--seeds', '8', '--bail'],
}

const powerCuts: Suite = {
  name: 'quorum simulation, power loss',
  args: ['test/sim/quorum/main.ts', '--scenario', 'power-cuts', '--seed', '9', '--seeds', '150'],
}

const simulatedCluster: Suite = {
  name: 'cluster simulation',
  args: ['test/sim/cluster/main.ts', '--nodes', '3', '--seeds', '8', '--bail'],
}

const reassigningCluster: Suite = {
  name: 'simulated reassignments',
  args: ['test/sim/cluster/main.ts', '--moves', '--seeds', '100', '--bail'],
}

const recoverySuites: readonly Suite[] = [
  {
    name: 'simulated disasters',
    args: ['test/sim/cluster/main.ts', '--disasters', '--seeds', '99', '--bail'],
  },
  {
    name: 'controller unclean recovery',
    args: vitest('packages/metadata/test/controller/unclean-recovery.test.ts'),
  },
  { name: 'simulated outages', args: vitest('test/sim/outage.test.ts') },
]

const rates: Suite = { name: RATES_SUITE, args: vitest('test/sim/throttles.test.ts') }

/**
 * Model-based test suites, each run when a bug is injected into a file that matches its pattern. They cover event
 * orders that the cluster simulation rarely produces, because it injects one fault at a time.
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
const modelSuites = models.map(([pathPattern, name, file]) => ({
  pathPattern,
  name,
  args: vitest(file),
}))

/** Returns the general-purpose test suites that cover the code with the injected bug, in the order to run them. */
function suitesFor(mutant: Mutant): readonly Suite[] {
  const { file, likeliestSuite } = mutant
  if (recoveryMutants.includes(mutant)) return recoverySuites
  if (operationsMutants.includes(mutant))
    return [likeliestSuite === rates.name ? rates : reassigningCluster]
  if (controllerMutants.includes(mutant) || replicationMutants.includes(mutant)) {
    return [...modelSuites.filter(({ pathPattern }) => pathPattern.test(file)), simulatedCluster]
  }
  if (file.startsWith('packages/raft/src/core/')) return [...quorumSuites, simulatedQuorum]
  return file.startsWith('packages/raft/')
    ? [simulatedQuorum, powerCuts]
    : [...storageSuites, powerCuts]
}

/** Runs a test suite with a bug (mutant) injected. Returns the suite's failure message, or undefined if it passes. */
function runSuite({ args }: Suite, mutant: string): string | undefined {
  const { NODE_OPTIONS: options = '' } = process.env
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: root,
    encoding: 'utf8',
    timeout: SUITE_MS_MAX,
    env: {
      // Use Node's compile cache, because each test run loads the same hundreds of files. The cache is keyed by
      // source text, so it does not hide the injected bug.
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
    FAILURE_MESSAGE.exec(stdout + stderr)?.[1] ??
    (status === null ? 'timed out' : `exit code ${status}`)
  )
}

function print(line: string): void {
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
for (const mutant of chosen) applyMutant(mutant)

/**
 * Whether each test suite passes without an injected bug; checked only after the suite has failed. A suite that
 * always fails does not count as catching a bug.
 */
const baselineResults = new Map<string, boolean>()

/** Whether a test suite passes without an injected bug. If `failure` names a seed, only that seed is run. */
function passesWithoutMutant({ name, args }: Suite, failure: string): boolean {
  const seed = /^seed (\d+)/.exec(failure)?.[1]
  const suite = {
    name,
    args: seed === undefined ? args : [...args, '--seed', seed, '--seeds', '1'],
  }
  const key = suite.args.join(' ')
  const known = baselineResults.get(key)
  if (known !== undefined) return known
  const failureMessage = runSuite(suite, '')
  if (failureMessage !== undefined) print(`"${name}" fails without a mutant: ${failureMessage}`)
  baselineResults.set(key, failureMessage === undefined)
  return failureMessage === undefined
}

let survivors = 0
for (const mutant of chosen) {
  const { name } = mutant
  const startMs = performance.now()
  let failureMessage: string | undefined
  const rank = (suite: Suite): number => (suite.name === mutant.likeliestSuite ? 0 : 1)
  const suites = suitesFor(mutant).toSorted((one, other) => rank(one) - rank(other))
  const suite = suites.find((one) => {
    failureMessage = runSuite(one, name)
    return failureMessage !== undefined && passesWithoutMutant(one, failureMessage)
  })
  if (suite === undefined) survivors += 1
  const seconds = ((performance.now() - startMs) / 1000).toFixed(0)
  print(
    `${name.padEnd(40)} ${(suite?.name ?? 'SURVIVED').padEnd(30)} ${seconds.padStart(4)} s  ${failureMessage ?? ''}`,
  )
}
print(`${chosen.length} mutants, ${chosen.length - survivors} caught, ${survivors} survived`)
process.exitCode = survivors === 0 ? 0 : 1
