/**
 * `pnpm mutants [NAME…]`: plants one bug after the other and runs the general suites on it, until one of
 * them fails. Prints a row a mutant; exits 1 when one lives. The names `controller`, `replication`,
 * `operations` and `recovery` stand for all bugs of that part.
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

/** What follows the first `FAIL` of a suite. */
const COMPLAINT = /FAIL [^\n]*\n\s*([^\n]{1,110})/

/** What the simulation of clusters says instead. */
const FAILED_SEED = /FAIL (seed \d+), after [\d.]+ s(: [^\n]{1,110})/

/** The quickest first. */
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
    name: 'more of those crashes',
    words: ['test/sim/storage/crash-log.ts', '--stride', '7', '--seed', '2', '--bail'],
  },
  { name: 'model of a log', words: vitest('packages/log/test/model.test.ts') },
  { name: 'model of transactions', words: vitest('packages/log/test/transactions.test.ts') },
]

const quorumSuites: readonly Suite[] = [
  {
    name: 'quorum among faults',
    words: ['packages/raft/test/core/campaign.ts', '--seeds', '150', '--bail'],
  },
  {
    name: 'more of those faults',
    words: ['packages/raft/test/core/campaign.ts', '--seed', '151', '--seeds', '2000', '--bail'],
  },
]

const simulatedQuorum: Suite = {
  name: 'quorum of simulated nodes',
  words: ['test/sim/quorum/main.ts', '--seeds', '8', '--bail'],
}

const powerCuts: Suite = {
  name: 'power cuts of simulated nodes',
  words: ['test/sim/quorum/main.ts', '--scenario', 'power-cuts', '--seed', '9', '--seeds', '150'],
}

const simulatedCluster: Suite = {
  name: 'cluster of simulated nodes',
  words: ['test/sim/cluster/main.ts', '--nodes', '3', '--seeds', '8', '--bail'],
}

const movingCluster: Suite = {
  name: 'simulated cluster with moves',
  words: ['test/sim/cluster/main.ts', '--moves', '--seeds', '100', '--bail'],
}

const recoverySuites: readonly Suite[] = [
  {
    name: 'simulated disasters',
    words: ['test/sim/cluster/main.ts', '--disasters', '--seeds', '99', '--bail'],
  },
  {
    name: 'recovery in the controller',
    words: vitest('packages/metadata/test/controller/unclean-recovery.test.ts'),
  },
  { name: 'simulated outages', words: vitest('test/sim/outage.test.ts') },
]

const rates: Suite = { name: RATES_SUITE, words: vitest('test/sim/throttles.test.ts') }

/** By the folder that they look at. They reach orders of events that one fault at a time seldom brings. */
const models: readonly (readonly [folder: RegExp, name: string, file: string])[] = [
  [
    /metadata/,
    'invariants of the controller',
    'packages/metadata/test/controller/invariants.test.ts',
  ],
  [
    /metadata/,
    'transcripts of the controller',
    'packages/metadata/test/controller/transcripts.test.ts',
  ],
  [
    /role|in-sync|partition-replicas/,
    'model of a leader',
    'packages/replica/test/partition/committed.property.test.ts',
  ],
  [
    /follower|stamp-batches/,
    'histories of followers',
    'packages/replica/test/follower/histories.test.ts',
  ],
  [/fetch/, 'model of fetches', 'packages/broker/test/replica/fetch-model.test.ts'],
  [/coordinator/, 'histories of offsets', 'packages/coordinator/test/offset-history.test.ts'],
]
const modelSuites = models.map(([folder, name, file]) => ({ folder, name, words: vitest(file) }))

/** Those that are general about what the bug is in. */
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

/** What the suite says when it fails with the mutant in what it loads; undefined when it passes. */
function complaintOf({ words }: Suite, mutant: string): string | undefined {
  const { NODE_OPTIONS: options = '' } = process.env
  const { status, stdout, stderr } = spawnSync(process.execPath, words, {
    cwd: root,
    encoding: 'utf8',
    timeout: SUITE_MS_MAX,
    env: {
      // Each run loads the same hundreds of files; the cache goes by their text, so it sees the planted one.
      NODE_COMPILE_CACHE: `${root}node_modules/.cache/mutants`,
      ...process.env,
      NODE_OPTIONS: `${options} --import ${hook}`.trim(),
      SAMSA_MUTANT: mutant,
    },
  })
  if (status === 0) return undefined
  if (/SyntaxError|ReferenceError/.test(stderr))
    throw new Error(`${mutant} does not run: ${stderr}`)
  const failedSeed = FAILED_SEED.exec(stdout)
  if (failedSeed !== null) return failedSeed.slice(1).join('')
  return (
    COMPLAINT.exec(stdout + stderr)?.[1] ?? (status === null ? 'it does not end' : `exit ${status}`)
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
  process.stderr.write(`Mutants are ${mutants.map(({ name }) => name).join(', ')}.\n`)
  process.exit(2)
}
// Else it would be the missing text that fails.
for (const mutant of chosen) planted(mutant)

/** A suite that fails on what it should pass catches nothing; asked when it has failed. */
const soundness = new Map<string, boolean>()

/** Of a suite that names the seed that failed, only that one is run. */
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
    `${name.padEnd(40)} ${(suite?.name ?? 'LIVES').padEnd(30)} ${seconds.padStart(4)} s  ${complaint ?? ''}`,
  )
}
say(`${chosen.length} mutants, ${chosen.length - alive} caught, ${alive} alive`)
process.exitCode = alive === 0 ? 0 : 1
