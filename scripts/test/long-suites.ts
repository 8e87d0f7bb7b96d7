import { spawnSync } from 'node:child_process'

/** Returns why a suite cannot run on this machine, or undefined if it can. */
export type Requirement = () => string | undefined

/** A suite that is too slow for `pnpm test`, or needs more than Node. */
export interface LongSuite {
  readonly name: string
  /** The name of a script in the root package.json, followed by its arguments. */
  readonly script: readonly [string, ...string[]]
  /** Environment variables for the script. */
  readonly environment?: Readonly<Record<string, string>>
  readonly requires?: readonly Requirement[]
  /**
   * Decides when the test suite may run. A simulated suite uses virtual time, so it can run beside a suite with real
   * processes. An exclusive suite runs alone, because it measures latency or keeps every core busy by itself.
   */
  readonly kind: 'simulated' | 'real' | 'exclusive'
}

function variable(name: string): Requirement {
  return () => (process.env[name] ? undefined : `${name} is not set`)
}

function succeeds(reason: string, command: string, ...args: readonly string[]): Requirement {
  return () => (spawnSync(command, args, { stdio: 'ignore' }).status === 0 ? undefined : reason)
}

const apacheKafka = succeeds('install a JDK 17 or later and Maven', 'mvn', '--version')
const chromium = succeeds('chromium is not installed', 'chromium', '--version')
const go = succeeds('Go is not installed', 'go', 'version')
const kubernetes = variable('SAMSA_KUBE_KIT')
const docker = [
  succeeds('no Docker daemon is running', 'docker', 'version'),
  succeeds('docker compose is not installed', 'docker', 'compose', 'version'),
  succeeds('docker buildx is not installed', 'docker', 'buildx', 'version'),
]
const root: Requirement = () => (process.getuid?.() === 0 ? undefined : 'kubelets need root')
const namespaces = succeeds(
  'unshare cannot create user, mount and network namespaces',
  'unshare',
  '--user',
  '--map-root-user',
  '--mount',
  '--net',
  'true',
)
const gitHistory = succeeds('the clone has no history', 'git', 'cat-file', '-e', 'HEAD~1')
const registry = succeeds(
  'no package registry is reachable',
  'npm',
  'view',
  'pnpm',
  'name',
  '--fetch-retries=0',
  '--prefer-online',
)

const thorough = { SAMSA_TEST_THOROUGH: '1' }
const networkThreads = { SAMSA_TEST_NETWORK_THREADS: '2' }

/**
 * The randomized suites run fewer seeds or minutes here than they do by default, because a whole run already takes
 * several hours on two cores. Run a suite's own script for a longer campaign.
 */
export const longSuites: readonly LongSuite[] = [
  { name: 'fuzz-codecs', kind: 'simulated', script: ['fuzz:codecs'] },
  { name: 'sim-crash', kind: 'simulated', script: ['crash:log', '--stride', '19'] },
  { name: 'sim-corruption', kind: 'simulated', script: ['sweep:corruption'] },
  { name: 'sim-damaged-files', kind: 'simulated', script: ['sweep:files'] },
  { name: 'sim-raft', kind: 'simulated', script: ['survive:quorum'] },
  { name: 'sim-quorum', kind: 'simulated', script: ['sim', '--seeds', '50'] },
  { name: 'sim-cluster', kind: 'simulated', script: ['sim:cluster', '--seeds', '50'] },
  {
    name: 'sim-reassignments',
    kind: 'simulated',
    script: ['sim:cluster', '--moves', '--seeds', '50'],
  },
  {
    name: 'sim-disasters',
    kind: 'simulated',
    script: ['sim:cluster', '--disasters', '--seeds', '200'],
  },
  {
    name: 'sim-transactions',
    kind: 'simulated',
    script: ['sim:cluster', '--transactions', '--seeds', '100'],
  },
  {
    name: 'sim-transactions-moves',
    kind: 'simulated',
    script: ['sim:cluster', '--transactions', '--moves', '--seeds', '30'],
  },
  {
    name: 'sim-transactions-disasters',
    kind: 'simulated',
    script: ['sim:cluster', '--transactions', '--disasters', '--seeds', '60'],
  },
  {
    name: 'sim-network-threads',
    kind: 'simulated',
    script: ['sim:cluster', '--network-threads', '--seeds', '50'],
  },
  { name: 'sim-mirror', kind: 'simulated', script: ['sim:mirror', '--seeds', '500'] },
  { name: 'sim-share', kind: 'simulated', script: ['sim:share', '--seeds', '200'] },
  { name: 'sim-tiered', kind: 'simulated', script: ['sim:tiered', '--seeds', '200'] },
  { name: 'sim-operator', kind: 'simulated', script: ['sim:operator', '--seeds', '100'] },
  { name: 'sim-balancer', kind: 'simulated', script: ['sim:balancer', '--seeds', '10000'] },

  {
    name: 'thorough',
    kind: 'exclusive',
    script: ['test', 'unit', 'sim', 'e2e', 'compat'],
    environment: thorough,
  },
  { name: 'mutants', kind: 'exclusive', script: ['mutants'] },
  { name: 'apache-comparisons', kind: 'real', script: ['compat:apache'], requires: [apacheKafka] },
  { name: 'apache-tools', kind: 'real', script: ['compat:tools'], requires: [apacheKafka] },
  {
    name: 'apache-operations',
    kind: 'real',
    script: ['compat:operations'],
    requires: [apacheKafka],
  },
  { name: 'apache-migration', kind: 'real', script: ['compat:migration'], requires: [apacheKafka] },
  {
    name: 'apache-migration-4.3',
    kind: 'real',
    script: ['compat:migration', 'roll'],
    environment: { KAFKA_VERSION: '4.3.1' },
    requires: [apacheKafka],
  },
  { name: 'bridge', kind: 'real', script: ['bridge:test'] },
  { name: 'registry', kind: 'real', script: ['registry:test'], requires: [apacheKafka] },
  { name: 'console', kind: 'real', script: ['console:test'], requires: [chromium, apacheKafka] },
  {
    name: 'fault-test',
    kind: 'real',
    script: ['fault-test:programs'],
    requires: [apacheKafka, go, registry],
  },
  { name: 'exporter', kind: 'real', script: ['exporter:test'] },
  { name: 'connect', kind: 'real', script: ['connect:test'] },
  { name: 'mirror', kind: 'real', script: ['mirror:test'] },
  { name: 'balancer', kind: 'real', script: ['balancer:test'] },
  { name: 'upgrade', kind: 'real', script: ['compat:upgrade'], requires: [gitHistory] },
  { name: 'install', kind: 'real', script: ['install:test'], requires: [registry] },
  { name: 'chaos-kill', kind: 'real', script: ['chaos:kill'] },
  { name: 'chaos-compaction', kind: 'real', script: ['chaos:compact', '2'] },
  { name: 'chaos-failover', kind: 'real', script: ['chaos:cluster', '10'] },
  { name: 'chaos-outage', kind: 'real', script: ['chaos:outage', '--rounds', '6'] },
  { name: 'chaos-transactions', kind: 'real', script: ['chaos:transactions'] },
  { name: 'chaos-queue', kind: 'real', script: ['chaos:queue'] },
  { name: 'chaos-tiered', kind: 'real', script: ['chaos:tiered', '--minutes', '3'] },
  { name: 'chaos-registry', kind: 'real', script: ['chaos:registry'] },
  {
    name: 'chaos-reassignments',
    kind: 'real',
    script: ['chaos', '--minutes', '2'],
    requires: [namespaces],
  },
  {
    name: 'threads-tests',
    kind: 'real',
    script: ['test', 'e2e', 'compat'],
    environment: { ...networkThreads, ...thorough },
  },
  {
    name: 'threads-chaos',
    kind: 'real',
    script: ['chaos', '--minutes', '2'],
    environment: networkThreads,
    requires: [namespaces],
  },
  { name: 'chaos-clients', kind: 'exclusive', script: ['chaos:load'] },
  { name: 'docker', kind: 'real', script: ['docker:test'], requires: docker },
  {
    name: 'kubernetes',
    kind: 'real',
    script: ['operator:test'],
    requires: [kubernetes, ...docker, root],
  },
]
