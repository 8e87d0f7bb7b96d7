import { spawnSync } from 'node:child_process'

/** Returns why a suite cannot run on this machine, or undefined if it can. */
export type Requirement = () => string | undefined

/** A suite that is too slow for `pnpm test`, or needs more than Node. */
export interface LongSuite {
  readonly name: string
  /** A script of the root package.json, then its arguments. */
  readonly script: readonly [string, ...string[]]
  readonly requires?: readonly Requirement[]
  /** The suite runs in virtual time, so it can use the CPU while the other suites wait. */
  readonly isSimulated?: true
}

function variable(name: string): Requirement {
  return () => (process.env[name] ? undefined : `${name} is not set`)
}

function succeeds(reason: string, command: string, ...args: readonly string[]): Requirement {
  return () => (spawnSync(command, args, { stdio: 'ignore' }).status === 0 ? undefined : reason)
}

const apacheKafka = variable('SAMSA_PEERS_KIT')
const kubernetes = [variable('SAMSA_KUBE_KIT'), variable('SAMSA_REFERENCE')]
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

/**
 * The randomized suites run fewer seeds or minutes here than they do by default, so that a whole run takes
 * about an hour. Run a suite's own script for a longer campaign.
 */
export const longSuites: readonly LongSuite[] = [
  { name: 'fuzz-codecs', script: ['fuzz:codecs'], isSimulated: true },
  { name: 'sim-crash', script: ['crash:log', '--stride', '19'], isSimulated: true },
  { name: 'sim-corruption', script: ['sweep:corruption'], isSimulated: true },
  { name: 'sim-raft', script: ['survive:quorum'], isSimulated: true },
  { name: 'sim-quorum', script: ['sim', '--seeds', '50'], isSimulated: true },
  { name: 'sim-cluster', script: ['sim:cluster', '--seeds', '50'], isSimulated: true },
  {
    name: 'sim-reassignments',
    script: ['sim:cluster', '--moves', '--seeds', '50'],
    isSimulated: true,
  },
  {
    name: 'sim-disasters',
    script: ['sim:cluster', '--disasters', '--seeds', '200'],
    isSimulated: true,
  },
  { name: 'mutants', script: ['mutants'], isSimulated: true },

  { name: 'apache-comparisons', script: ['compat:apache'], requires: [apacheKafka] },
  { name: 'apache-tools', script: ['compat:tools'], requires: [apacheKafka] },
  { name: 'apache-operations', script: ['compat:operations'], requires: [apacheKafka] },
  { name: 'apache-migration', script: ['compat:migration'], requires: [apacheKafka] },
  { name: 'upgrade', script: ['compat:upgrade'], requires: [gitHistory] },
  { name: 'install', script: ['install:test'], requires: [registry] },
  { name: 'chaos-kill', script: ['chaos:kill'] },
  { name: 'chaos-compaction', script: ['chaos:compact', '2'] },
  { name: 'chaos-failover', script: ['chaos:cluster', '10'] },
  { name: 'chaos-outage', script: ['chaos:outage', '--rounds', '6'] },
  { name: 'chaos-reassignments', script: ['chaos', '--minutes', '2'], requires: [namespaces] },
  { name: 'chaos-clients', script: ['chaos:load'] },
  { name: 'docker', script: ['docker:test'], requires: docker },
  { name: 'kubernetes', script: ['operator:test'], requires: [...kubernetes, ...docker, root] },
]
