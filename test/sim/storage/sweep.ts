import { BrokerError, type Disk, type LogFields, type Logger, type LogLevel } from '@samsa/base'
import { BatchView } from '@samsa/protocol'
import { Prng, type SimHost, Simulation } from '@samsa/testkit'
import { apacheRule } from './apache-rules.ts'
import { type Consumed, consume } from './consumer.ts'
import { type Damage, drawDamage } from './damage.ts'
import { filesAbsentAt, type Sample, type Start, starts } from './samples.ts'
import { openNode } from './storage-node.ts'

/**
 * The possible results of a corruption test. `apache`: Samsa missed the corruption, and Apache Kafka would too.
 * `ours`: only Samsa misses it.
 */
export const classifications = ['detected', 'harmless', 'apache', 'ours'] as const
export type Classification = (typeof classifications)[number]

export interface SweepCase {
  readonly sample: Sample
  readonly start: Start
  readonly damage: Damage
}

export interface SweepOutcome {
  readonly classification: Classification
  /**
   * Details of what happened with the corrupted files, such as the startup error, a warning, or how the records
   * differ.
   */
  readonly why: string
}

/** No test file is this large, so a read of this size means that the broker trusted a corrupt length field. */
const READ_BYTES_MAX = 1_048_576
/** Limit on disk operations, to detect an endless loop. Starting a node and reading its logs takes a few hundred. */
const OPERATIONS_MAX = 50_000

/** The result of starting a node on a log directory. */
interface StartResult {
  /** The startup error; empty if the node started. */
  readonly startError: string
  readonly warnings: readonly string[]
  readonly logs: ReadonlyMap<string, LogFound>
}

interface LogFound extends Consumed {
  readonly topicId: string
  readonly producers: string
  readonly aborted: string
  readonly epochs: string
}

/** A logger that collects warnings and errors. */
class WarningCollector implements Logger {
  readonly warnings: string[] = []

  isEnabled(): boolean {
    return true
  }

  log(level: LogLevel, message: string, _fields?: LogFields): void {
    if (level === 'warn' || level === 'error') this.warnings.push(message)
  }

  child(): Logger {
    return this
  }

  atLevel(): Logger {
    return this
  }
}

/**
 * Starts nodes on corrupted copies of the test log directories. The same seed and case number always give the same
 * corruption.
 */
export class Sweep {
  readonly #samples: readonly Sample[]
  readonly #seed: number
  /** Baseline results from starting a node on uncorrupted files, for each test log directory and startup condition. */
  readonly #baselines: Map<string, StartResult>
  readonly #files: Map<Sample, ReadonlyMap<string, Uint8Array>>

  constructor(samples: readonly Sample[], seed: number) {
    this.#samples = samples
    this.#seed = seed
    this.#baselines = new Map()
    this.#files = new Map(samples.map((sample) => [sample, filesOf(sample)]))
  }

  caseOf(number: number): SweepCase {
    const random = Prng.of(this.#seed, `damage/${number}`)
    const sample = this.#samples[number % this.#samples.length]!
    const start = starts[random.integer(starts.length)]!
    const absent = filesAbsentAt(start)
    const files = [...this.#files.get(sample)!].filter(([path]) => !absent.includes(path))
    return { sample, start, damage: drawDamage(random, new Map(files)) }
  }

  async try(one: SweepCase): Promise<SweepOutcome> {
    const { sample, start } = one
    const key = `${sample.name} ${start}`
    const baseline = this.#baselines.get(key) ?? (await startOnSample(sample, start, undefined))
    this.#baselines.set(key, baseline)
    try {
      return classifyDamage(one, await startOnSample(sample, start, one.damage), baseline)
    } catch (error) {
      return { classification: 'ours', why: String((error as Error).stack) }
    }
  }
}

/** Returns the non-empty files of the first log directory. */
function filesOf({ image }: Sample): ReadonlyMap<string, Uint8Array> {
  const { volume } = new Simulation({ seed: 1 }).host('node')
  volume.restore(image)
  const paths = volume.filePaths().filter((path) => path.startsWith('/data/'))
  const files = paths.map((path) => [path, volume.bytesOf(path)!] as const)
  return new Map(files.filter(([, bytes]) => bytes.length > 0))
}

async function startOnSample(
  sample: Sample,
  start: Start,
  damage: Damage | undefined,
): Promise<StartResult> {
  const simulation = new Simulation({ seed: 1 })
  const host = simulation.host('node')
  host.volume.restore(sample.image)
  for (const path of filesAbsentAt(start)) host.volume.removeFile(path)
  if (damage !== undefined) host.volume.placeFile(damage.path, damage.bytes)
  watchReads(host)
  const logger = new WarningCollector()
  return simulation.complete(async () => {
    const logs = new Map<string, LogFound>()
    try {
      const { manager } = await openNode(host, { logger })
      for (const log of manager.all()) {
        const consumed = await consume(log)
        const { logStartOffset, logEndOffset } = log
        logs.set(log.name, {
          ...consumed,
          topicId: log.topicId,
          producers: JSON.stringify(log.activeProducers()),
          aborted: JSON.stringify(await log.abortedTransactions(logStartOffset, logEndOffset)),
          epochs: consumed.batches
            .map(({ baseOffset }) => log.epochForOffset(baseOffset as typeof logStartOffset))
            .join(' '),
        })
      }
      return { startError: '', warnings: logger.warnings, logs }
    } catch (error) {
      // Only a `BrokerError` is an expected startup failure. Any other error is a bug, so rethrow it.
      if (!(error instanceof BrokerError)) throw error
      return { startError: error.message, warnings: logger.warnings, logs }
    }
  })
}

/** Makes the test fail if the node reads from disk in an endless loop or into an oversized buffer. */
function watchReads(host: SimHost): void {
  let operations = 0
  host.volume.watch(() => {
    operations += 1
    if (operations > OPERATIONS_MAX) throw new Error(`endless loop: ${operations} disk operations`)
  })
  const { disk } = host.doors
  const watched = new Proxy(disk, {
    get: (target, name: keyof Disk) => {
      const method = target[name]?.bind(target) as (...args: unknown[]) => unknown
      if (name !== 'read' && name !== 'readNow') return method
      return (...args: unknown[]) => {
        const { length } = args[1] as Uint8Array
        if (length > READ_BYTES_MAX) throw new Error(`oversized read buffer: ${length} bytes`)
        return method(...args)
      }
    },
  })
  Object.assign(host.doors, { disk: watched })
}

function classifyDamage(one: SweepCase, found: StartResult, baseline: StartResult): SweepOutcome {
  if (found.startError !== '') return { classification: 'detected', why: found.startError }
  const difference = differenceOf(found, baseline)
  const warning = found.warnings.find((line) => !baseline.warnings.includes(line))
  if (difference === '') {
    if (warning === undefined) return { classification: 'harmless', why: '' }
    return { classification: 'detected', why: warning }
  }
  const isForgery = difference.startsWith('forged')
  const isLogDamaged = one.damage.path.endsWith('.log')
  // The corruption counts as detected if a warning was logged. Losing records is acceptable only if the corrupt
  // file is a `.log` file.
  if (warning !== undefined && !isForgery && (isLogDamaged || !difference.startsWith('lost'))) {
    return { classification: 'detected', why: warning }
  }
  if (difference.endsWith('an error')) return { classification: 'detected', why: difference }
  const rule = apacheRule(one.damage, one.start)
  if (rule !== undefined) return { classification: 'apache', why: `${difference}: ${rule}` }
  return { classification: 'ours', why: difference }
}

/**
 * Briefly describes the worst difference between the logs loaded from corrupted files and the original logs; empty
 * if a client would see none.
 */
function differenceOf(found: StartResult, baseline: StartResult): string {
  const differences = [...baseline.logs].map(([name, expected]) => {
    const log = found.logs.get(name)
    return log === undefined ? `lost ${name}` : logDifference(name, log, expected)
  })
  const order = ['forged', 'lost', 'other']
  const rank = (text: string): number => order.findIndex((word) => text.startsWith(word))
  const nonEmpty = differences.filter((text) => text !== '')
  return nonEmpty.toSorted((a, b) => rank(a) - rank(b))[0] ?? ''
}

/**
 * Describes the first offset gap between two batches; empty if there is none. Compacted logs have gaps
 * legitimately.
 */
function holeIn({ batches }: Consumed): string {
  const at = batches.findIndex(
    ({ baseOffset }, index) => index > 0 && baseOffset !== batches[index - 1]!.nextOffset,
  )
  return at < 0 ? '' : `from ${batches[at - 1]!.nextOffset} to ${batches[at]!.baseOffset}`
}

function logDifference(name: string, log: LogFound, expected: LogFound): string {
  const known = new Set(expected.batches.map(({ bytes }) => new BatchView(bytes).crc))
  const forged = log.batches.find(
    ({ nextOffset, bytes }) =>
      nextOffset > expected.startOffset && !known.has(new BatchView(bytes).crc),
  )
  if (forged !== undefined) return `forged: ${name} has a batch at ${forged.baseOffset}`
  const hole = holeIn(log)
  if (hole !== '' && holeIn(expected) === '') return `forged: ${name} continues after a gap ${hole}`
  const printed = ({ baseOffset, bytes }: Consumed['batches'][number]): string =>
    `${baseOffset} ${new BatchView(bytes).crc}`
  const got = new Set(log.batches.map(printed))
  const lost = expected.batches.find((batch) => !got.has(printed(batch)))
  if (lost !== undefined) {
    const stop = log.stopped === '' ? '' : `, a consumer is stopped by ${log.stopped}`
    return `lost: ${name} has no batch at ${lost.baseOffset}${stop}`
  }
  for (const what of [
    'startOffset',
    'endOffset',
    'topicId',
    'producers',
    'aborted',
    'epochs',
  ] as const) {
    if (log[what] !== expected[what]) {
      return `other ${what} in ${name}: ${log[what]}, expected ${expected[what]}`
    }
  }
  return ''
}
