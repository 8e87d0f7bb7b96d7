// Plain JavaScript that any Node can read: it says in one sentence when this Node is too old.
import v8 from 'node:v8'

/** What the sources need, which Node runs as they are. */
const forSources = {
  oldest: ['24.0'],
  needed: '24 or later',
  remedy: 'Start it with "npx -y pnpm@12 start", which installs the pinned one.',
}

/** What the published package needs. Node 23 got zstd with 23.8, later than its first releases. */
export const forPackage = {
  oldest: ['22.15', '23.8'],
  needed: '22.15 or later (on Node 23: 23.8 or later)',
  remedy: 'Get a newer one at nodejs.org.',
}

/** Why this Node cannot run Samsa; undefined where it can. */
export function complaintOfNode({ oldest, needed, remedy }) {
  const [major, minor] = process.versions.node.split('.').map(Number)
  const lines = oldest.map((version) => version.split('.').map(Number))
  const isNewer = lines.every(([majorMin]) => major > majorMin)
  if (isNewer || lines.some(([majorMin, minorMin]) => major === majorMin && minor >= minorMin)) {
    return undefined
  }
  return `samsa needs Node ${needed}, this is ${process.version}. ${remedy}`
}

/** Ends the process when this Node cannot run Samsa. */
function refuseOldNode(needs) {
  const complaint = complaintOfNode(needs)
  if (complaint === undefined) return
  console.error(complaint)
  process.exit(1)
}

/** `start dev -- --port 9092`, as some package managers pass it on, means `start dev --port 9092`. */
function dropSeparator() {
  const at = process.argv.indexOf('--')
  if (at === 2 || at === 3) process.argv.splice(at, 1)
}

/**
 * The garbage collector shares the work on young objects with threads and waits for all of them. On a busy
 * machine one of them has no processor, and the event loop stands still for 5 to 40 ms; alone it needs one.
 */
function collectAlone() {
  v8.setFlagsFromString('--no-parallel-scavenge')
}

/**
 * The young generation of a busy node grows to 64 MB. Where much of it survives, as when thousands of partitions
 * get new leaders, collecting it holds the event loop for 30 ms and more; so it is collected when a fifth is full.
 */
function collectEarly() {
  const [command, word] = process.argv.slice(2)
  const isNode = command === 'broker' || (command === 'operator' && word === 'start-node')
  if (isNode) v8.setFlagsFromString('--minor-gc-task-trigger=20')
}

/** What every entry does first. */
export function prepare(needs = forSources) {
  refuseOldNode(needs)
  dropSeparator()
  collectAlone()
  collectEarly()
}
