// Written in plain JavaScript that any Node.js version can parse, so that an old version gets a clear error
// message.
import { basename } from 'node:path'
import v8 from 'node:v8'

/** The Node.js version needed to run the TypeScript sources directly. */
const forSources = {
  oldest: ['24.0'],
  needed: '24 or later',
  remedy: 'Run "npx -y pnpm@12 start", which installs the pinned version.',
}

/** The Node versions that the published package supports. Node 23 has zstd only from 23.8. */
export const forPackage = {
  oldest: ['22.15', '23.8'],
  needed: '22.15 or later (on Node 23: 23.8 or later)',
  remedy: 'Install a newer version from nodejs.org.',
}

/** Returns an error message if the running Node.js version is unsupported, otherwise undefined. */
export function checkNodeVersion({ oldest, needed, remedy }) {
  const [major, minor] = process.versions.node.split('.').map(Number)
  const lines = oldest.map((version) => version.split('.').map(Number))
  const isNewer = lines.every(([majorMin]) => major > majorMin)
  if (isNewer || lines.some(([majorMin, minorMin]) => major === majorMin && minor >= minorMin)) {
    return undefined
  }
  return `samsa needs Node ${needed}, but this is ${process.version}. ${remedy}`
}

/** Exits the process if the running Node.js version is unsupported. */
function exitIfNodeTooOld(needs) {
  const versionError = checkNodeVersion(needs)
  if (versionError === undefined) return
  console.error(versionError)
  process.exit(1)
}

/** Treats a call through a link named `kafka-topics` or `kafka-topics.sh` as `samsa kafka-topics`. */
function insertToolName() {
  const [, tool] =
    /^(kafka-[a-z-]+|connect-internal-topics)(\.sh)?$/.exec(basename(process.argv[1] ?? '')) ?? []
  if (tool !== undefined) process.argv.splice(2, 0, tool)
}

/** Some package managers pass `--` through: treats `start dev -- --port 9092` as `start dev --port 9092`. */
function dropSeparator() {
  const at = process.argv.indexOf('--')
  if (at === 2 || at === 3) process.argv.splice(at, 1)
}

/**
 * Node.js ships its own modules precompiled, but V8 rejects that code once a flag has changed. So this loads the large
 * modules that Samsa needs anyway, and must run before the first flag is set.
 */
function loadBuiltinModules(isNode) {
  const names = ['crypto', 'dns/promises', 'net', 'perf_hooks', 'tty', 'worker_threads']
  // Node.js loads `cluster` when a server begins to listen.
  if (isNode) names.push('cluster')
  for (const name of names) process.getBuiltinModule(name)
}

/**
 * By default V8 collects the young generation on several threads and waits for all of them. On a busy machine one
 * of them gets no CPU, which stalls the event loop for 5 to 40 ms. A single-threaded collection does not wait.
 */
function disableParallelScavenge() {
  v8.setFlagsFromString('--no-parallel-scavenge')
}

/**
 * V8 fixes the size of a class's objects when it creates the seventh. If the first six were just garbage collected, it
 * leaves no room for fields, and then turns every object with private fields and more than about 12 fields into a hash
 * table. That can hit any class, and makes an append a third more expensive if it hits the log's.
 */
function keepClassFieldsFast() {
  // V8 prints an error for a flag that it does not know.
  if (Number.parseInt(process.versions.node, 10) >= 24)
    v8.setFlagsFromString('--fast-properties-soft-limit=64')
}

/**
 * Makes V8 start a minor garbage collection as soon as the young generation is 20% full. In a busy broker the young
 * generation grows to 64 MB. Collecting that much blocks the event loop for 30 ms or more if many objects survive,
 * as when thousands of partitions change leaders.
 */
function collectYoungGenerationEarly() {
  v8.setFlagsFromString('--minor-gc-task-trigger=20')
}

/**
 * If most objects of one literal live long, V8 allocates all its later objects in the old generation (pretenuring).
 * After a broker has accepted thousands of lasting connections, every short one would then survive minor garbage
 * collections, which would take ten times as long. The literals include those of Node's own sockets.
 */
function disablePretenuring() {
  v8.setFlagsFromString('--no-allocation-site-pretenuring')
}

/**
 * Once buffers have grown by some megabytes, V8 marks the heap for up to 10 ms in every allocation of another buffer.
 * On a node with a large heap, a turn with a dozen such allocations then takes over 100 ms. With this flag, buffers
 * count toward the heap's own limit, and marking keeps its usual pace.
 */
function countBuffersWithHeap() {
  // The flag is experimental, and V8 prints an error for one that it does not know.
  if (Number.parseInt(process.versions.node, 10) === 24)
    v8.setFlagsFromString('--external-memory-accounted-in-global-limit')
}

/**
 * A scrape creates a burst of garbage, to which V8 would respond by growing the young generation to 128 MB and the
 * old one to four times its live size. An exporter that keeps both small needs half the memory. Loading the
 * schemas makes a registry's heap grow in the same way, and so do the responses that a backup reads.
 */
function keepHeapSmall() {
  v8.setFlagsFromString('--semi-space-growth-factor=1')
  v8.setFlagsFromString('--heap-growing-percent=50')
}

/**
 * Under a stream of records the young generation grows to 128 MB, and the buffers of Fetch responses stay allocated
 * until it is collected. Collecting earlier saves a third of the bridge's memory. Not letting the young generation grow
 * at all would save more, but cost CPU time for every request.
 */
function collectGarbageEarly() {
  collectYoungGenerationEarly()
  v8.setFlagsFromString('--heap-growing-percent=50')
}

/**
 * V8 lets a heap with a connector's size limit only double between full collections, and counts buffers as growth. A
 * small heap would then get a full collection for every batch of records, which costs a third of the CPU time. This
 * sets the factor of four that V8 allows a larger heap.
 */
function collectOldGenerationRarely() {
  v8.setFlagsFromString('--heap-growing-percent=300')
}

/**
 * On a saturated disk, write-back, flushes and deletions can block all of libuv's default four threads. libuv reads
 * the variable when the pool is first used, so this must run before any asynchronous file access.
 */
function sizeThreadPool() {
  if (!process.env.UV_THREADPOOL_SIZE) process.env.UV_THREADPOOL_SIZE = '16'
}

/** Process setup that every entry point runs first. */
export function prepare(needs = forSources) {
  exitIfNodeTooOld(needs)
  dropSeparator()
  insertToolName()
  const [command, word] = process.argv.slice(2)
  const isRegistry = command === 'registry' || (command === 'container' && word === 'registry')
  const isBroker = ['broker', 'container', 'kafka-server-start', 'kafka-server-start.sh'].includes(
    command,
  )
  const isServer = (isBroker && !isRegistry) || (command === 'operator' && word === 'start-node')
  loadBuiltinModules(isServer || command === 'dev' || command === 'test-cluster')
  disableParallelScavenge()
  keepClassFieldsFast()
  if (command === 'exporter' || command === 'backup' || isRegistry) keepHeapSmall()
  if (command === 'bridge') collectGarbageEarly()
  if (command === 'dev' || command === 'mirror') collectYoungGenerationEarly()
  if (command === 'dev') disablePretenuring()
  if (command === 'connect') collectOldGenerationRarely()
  if (isServer) {
    collectYoungGenerationEarly()
    disablePretenuring()
    countBuffersWithHeap()
    sizeThreadPool()
  }
}
