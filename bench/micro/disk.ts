/**
 * `node bench/micro/disk.ts [--pressure]`: measures the cost of an append by size, written synchronously
 * (`writevNow`) or on the thread pool (`writev`), and the event loop stalls that it causes.
 *
 * `--pressure` repeats the measurement while another process fills the page cache with dirty pages for up to 20 s,
 * and adds the log's adaptive choice between the two modes (`paced`). All written files are deleted.
 */
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, rmSync, unlinkSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type Disk, type FileDescriptor, InlineIoBudget } from '@samsa/base'
import { NodeClock, NodeDisk } from '@samsa/base/node'
import { printTable } from './measure.ts'

const KIB = 1024
const COLUMNS = [
  'KiB',
  'µs p50',
  'p99',
  'p99.9',
  'max',
  'CPU µs',
  'stalls > 5 ms',
  '> 50 ms',
  'longest ms',
]
const ROUND_MS = 250
const ROUNDS = 5
/**
 * When a file reaches this size, writing restarts at its beginning, so that the benchmark does not use gigabytes of
 * disk.
 */
const FILE_BYTES_MAX = 256 * KIB * KIB
const PRESSURE_MS_MAX = 20_000
const sizes = [1, 4, 16, 64, 128, 256, 512, 1024].map((kib) => kib * KIB)
const sizesUnderPressure = [1, 16, 64, 256, 1024].map((kib) => kib * KIB)
const writeModes = ['sync', 'pool'] as const
type WriteMode = (typeof writeModes)[number] | 'paced'

/**
 * Copies of two limits in `packages/log`: the duration above which a write counts as slow, and the time allowed for
 * synchronous writes per event loop turn.
 */
const SLOW_MS = 5
const TURN_MS_MAX = 10

/** Latencies of single appends in µs, the event loop stalls that they caused, and their total CPU time. */
interface Figures {
  readonly wallUs: number[]
  readonly stallsMs: number[]
  readonly pace: InlineIoBudget
  cpuUs: number
}

function newFigures(): Figures {
  const pace = new InlineIoBudget(new NodeClock(), SLOW_MS, TURN_MS_MAX)
  return { wallUs: [], stallsMs: [], pace, cpuUs: 0 }
}

async function appendFor(
  disk: Disk,
  file: FileDescriptor,
  wanted: WriteMode,
  pieces: readonly Uint8Array[],
  figures: Figures,
): Promise<void> {
  const bytes = pieces.reduce((sum, piece) => sum + piece.length, 0)
  const untilMs = performance.now() + ROUND_MS
  const before = process.cpuUsage()
  let position = (figures.wallUs.length * bytes) % FILE_BYTES_MAX
  while (performance.now() < untilMs) {
    if (position + bytes > FILE_BYTES_MAX) {
      await disk.truncate(file, 0)
      position = 0
    }
    const startMs = performance.now()
    const isSync = wanted === 'sync' || (wanted === 'paced' && figures.pace.begin())
    if (isSync) {
      disk.writevNow(file, pieces, position)
    } else {
      await new Promise<void>((resolve) => {
        disk.writev(file, pieces, position, () => resolve())
      })
    }
    const endMs = performance.now()
    figures.wallUs.push((endMs - startMs) * 1000)
    // Only synchronous writes stall the event loop.
    if (isSync) {
      if (wanted === 'paced') figures.pace.end()
      if (endMs - startMs > 5) figures.stallsMs.push(endMs - startMs)
    }
    position += bytes
    // Yield to the event loop between appends, as a broker does.
    if (figures.wallUs.length % 8 === 0) await new Promise(setImmediate)
  }
  const { user, system } = process.cpuUsage(before)
  figures.cpuUs += user + system
}

/** Splits `bytes` into buffers of up to 64 KiB, like the batches of one append. */
function piecesOf(bytes: number): readonly Uint8Array[] {
  const pieces: Uint8Array[] = []
  for (let left = bytes; left > 0; left -= 64 * KIB) {
    pieces.push(Buffer.alloc(Math.min(left, 64 * KIB), 1))
  }
  return pieces
}

async function measureAll(directory: string, title: string): Promise<void> {
  const disk = new NodeDisk()
  const rows = [[title, ...COLUMNS]]
  for (const bytes of sizes) {
    const figures = new Map<WriteMode, Figures>(writeModes.map((way) => [way, newFigures()]))
    const files = await Promise.all(
      writeModes.map((_, index) => disk.open(join(directory, `f${index}`), 'create')),
    )
    for (let round = 0; round < ROUNDS; round++) {
      for (const [index, way] of writeModes.entries()) {
        const spent = figures.get(way)
        const file = files[index]
        if (spent === undefined || file === undefined) continue
        await appendFor(disk, file, way, piecesOf(bytes), spent)
      }
    }
    for (const file of files) {
      await disk.truncate(file, 0)
      await disk.close(file)
    }
    for (const [way, spent] of figures) rows.push(rowOf(way, bytes, spent))
  }
  printTable(rows)
}

function rowOf(way: WriteMode, bytes: number, { wallUs, stallsMs, cpuUs }: Figures): string[] {
  const sorted = wallUs.toSorted((a, b) => a - b)
  const at = (q: number): string =>
    (sorted[Math.min(sorted.length - 1, Math.floor(q * sorted.length))] ?? NaN).toFixed(0)
  return [
    way,
    String(bytes / KIB),
    at(0.5),
    at(0.99),
    at(0.999),
    at(1),
    (cpuUs / wallUs.length).toFixed(1),
    String(stallsMs.length),
    String(stallsMs.filter((ms) => ms > 50).length),
    Math.max(0, ...stallsMs).toFixed(0),
  ]
}

/** Runs in a child process: dirties pages as fast as possible for up to 20 s. */
function dirtyPageCache(path: string): void {
  const bytes = Buffer.alloc(4 * KIB * KIB, 3)
  const untilMs = performance.now() + PRESSURE_MS_MAX
  const file = openSync(path, 'w')
  let position = 0
  try {
    while (performance.now() < untilMs && position < 12e9) {
      position += writeSync(file, bytes, 0, bytes.length, position)
    }
  } finally {
    closeSync(file)
    unlinkSync(path)
  }
  process.stdout.write(`\nthe background process wrote ${(position / 1e9).toFixed(1)} GB\n`)
}

async function measureUnderPressure(directory: string): Promise<void> {
  const child: ChildProcess = fork(fileURLToPath(import.meta.url), [], {
    env: { ...process.env, BENCH_PRESS: join(directory, 'pressure') },
  })
  const exited = once(child, 'exit')
  await stallsUnder(directory, exited)
  await exited
}

/** Cycles through all write modes and sizes while another process fills the page cache with dirty pages. */
async function stallsUnder(directory: string, exited: Promise<unknown>): Promise<void> {
  const disk = new NodeDisk()
  const subjects = sizesUnderPressure.flatMap((bytes) =>
    [...writeModes, 'paced' as const].map((way) => ({ way, bytes })),
  )
  const figures = subjects.map(newFigures)
  const files = await Promise.all(
    subjects.map((_, index) => disk.open(join(directory, `p${index}`), 'create')),
  )
  let isOver = false
  void exited.then(() => (isOver = true))
  while (!isOver) {
    for (const [index, { way, bytes }] of subjects.entries()) {
      const [file, spent] = [files[index], figures[index]]
      if (file === undefined || spent === undefined) continue
      await appendFor(disk, file, way, piecesOf(bytes), spent)
    }
  }
  for (const file of files) await disk.close(file)
  const rows = [['under pressure', ...COLUMNS]]
  for (const [index, { way, bytes }] of subjects.entries()) {
    const spent = figures[index]
    if (spent !== undefined) rows.push(rowOf(way, bytes, spent))
  }
  printTable(rows)
}

const pressurePath = process.env['BENCH_PRESS']
if (pressurePath === undefined) {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-bench-disk-'))
  try {
    await measureAll(directory, 'quiet')
    if (process.argv.includes('--pressure')) await measureUnderPressure(directory)
  } finally {
    rmSync(directory, { recursive: true })
  }
} else {
  dirtyPageCache(pressurePath)
}
