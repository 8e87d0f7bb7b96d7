import type * as api from '../../types/testing.d.ts'
import { checkFunction, checkInteger, checkText, rejectUnknownOptions } from '../options.ts'
import { validateTimeout } from '../testing/wait.ts'
import { checkFaultName, parseFault, type PlannedFault } from './plan.ts'

const CALLED = 'faultTest'
const SEEDS = 10
const SEEDS_MAX = 1_000_000
const INSTANCES_MAX = 8
const PARTITIONS = 3
const ORDERED_KEYS = 8
/** Longer than a client's usual request timeout (30 s) and session timeout (45 s). */
const TIMEOUT_MS = 60_000

const guarantees: readonly api.Guarantee[] = ['at-least-once', 'exactly-once', 'order-by-key']

const optionNames = [
  'input',
  'output',
  'guarantee',
  'start',
  'command',
  'stored',
  'submit',
  'deadLetter',
  'registry',
  'valueSchema',
  'valueMessage',
  'topics',
  'record',
  'identify',
  'group',
  'seeds',
  'plan',
  'skip',
  'instances',
  'timeoutMs',
  'shrink',
  'log',
  'configs',
  'port',
  'signal',
] as const

export type SharedOptions = Omit<api.FaultTestOptions, 'start'>

export interface FaultTestSettings extends Pick<
  SharedOptions,
  'stored' | 'submit' | 'deadLetter' | 'valueSchema' | 'valueMessage'
> {
  readonly hasRegistry: boolean
  /** The test calls the application's `send`, which confirms or rejects each record. */
  readonly callsSend: boolean
  readonly input: string | undefined
  readonly output: string | undefined
  readonly guarantees: readonly api.Guarantee[]
  /** Its timeout limits each wait for the test's own cluster. */
  readonly kafka: api.KafkaOptions & { readonly timeoutMs: number }
  readonly record: (index: number) => api.WorkloadRecord
  readonly identify: (record: api.KafkaRecord) => string | null | undefined
  readonly group: string | undefined
  readonly seeds: readonly number[]
  readonly plan: readonly PlannedFault[] | undefined
  readonly skip: readonly string[]
  readonly instances: number
  readonly timeoutMs: number
  readonly shrinks: boolean
  readonly log: (line: string) => void
  readonly signal: AbortSignal | undefined
}

/** Validates the options and applies their defaults. Throws a `TypeError` for invalid ones. */
export function resolveSettings(options: SharedOptions): FaultTestSettings {
  checkOptions(options)
  checkCombinations(options)
  const { input, output, group, instances = 1, log, skip = [], signal } = options
  const { stored, submit, deadLetter, valueSchema, valueMessage } = options
  const wanted = [options.guarantee].flat()
  const isOrdered = wanted.includes('order-by-key')
  const plan = options.plan?.map((text) => parseFault(text))
  const seeds = options.seeds ?? (plan === undefined ? SEEDS : 1)
  return {
    input,
    output,
    stored,
    submit,
    deadLetter,
    valueSchema,
    valueMessage,
    hasRegistry: options.registry === true || valueSchema !== undefined,
    callsSend: input === undefined && submit === undefined,
    guarantees: wanted,
    kafka: buildKafkaOptions(options),
    record: options.record ?? ((index) => createRecord(index, isOrdered)),
    identify: options.identify ?? (isOrdered ? findIdInValue : ({ key }) => key),
    group,
    seeds: typeof seeds === 'number' ? Array.from({ length: seeds }, (_, at) => at + 1) : seeds,
    plan,
    skip: skip.map(checkFaultName),
    instances,
    timeoutMs: validateTimeout(CALLED, options.timeoutMs ?? TIMEOUT_MS),
    shrinks: options.shrink ?? true,
    log: log === false ? () => {} : (log ?? ((line) => void process.stderr.write(`${line}\n`))),
    signal,
  }
}

function checkOptions(options: SharedOptions): void {
  rejectUnknownOptions(CALLED, options, optionNames)
  const { input, output, guarantee, instances, log, seeds } = options
  for (const name of [
    'input',
    'output',
    'group',
    'deadLetter',
    'valueSchema',
    'valueMessage',
  ] as const) {
    if (options[name] !== undefined) checkText(CALLED, name, options[name])
  }
  if (input === output) {
    const what = input === undefined ? 'set input, output or both' : 'input and output must differ'
    throw new TypeError(`${CALLED}: ${what}.`)
  }
  const wanted = [guarantee].flat()
  if (wanted.length === 0 || !wanted.every((it) => guarantees.includes(it))) {
    throw new TypeError(
      `${CALLED}: guarantee must be one or several of ${guarantees.join(', ')}, not ${JSON.stringify(guarantee)}.`,
    )
  }
  for (const name of ['record', 'identify', 'stored', 'submit'] as const) {
    if (options[name] !== undefined) checkFunction(CALLED, name, options[name])
  }
  if (log !== undefined && log !== false) checkFunction(CALLED, 'log', log)
  for (const name of ['plan', 'skip'] as const) {
    if (options[name] !== undefined && !Array.isArray(options[name]))
      throw new TypeError(`${CALLED}: ${name} must be an array of strings.`)
  }
  if (instances !== undefined) checkInteger(CALLED, 'instances', instances, 1, INSTANCES_MAX)
  if (Array.isArray(seeds)) {
    checkInteger(CALLED, 'the number of seeds', seeds.length, 1)
    for (const seed of seeds) checkInteger(CALLED, 'a seed', seed, 1, 2 ** 31)
  } else if (seeds !== undefined) checkInteger(CALLED, 'seeds', seeds, 1, SEEDS_MAX)
}

function checkCombinations(options: SharedOptions): void {
  const { input, output, stored, submit, deadLetter, registry, valueSchema, valueMessage } = options
  const rules = [
    [stored && output, 'set either output or stored'],
    [submit && input, 'set either input or submit'],
    [
      deadLetter && [input, output].includes(deadLetter),
      'the dead-letter topic must differ from input and output',
    ],
    [
      valueSchema && !input,
      'a value schema encodes the input. Without an input, use the registry option',
    ],
    [valueMessage && !valueSchema, 'a value message needs a value schema'],
    [typeof (registry ?? false) !== 'boolean', 'registry must be true or false'],
  ] as const
  for (const [isBroken, text] of rules) if (isBroken) throw new TypeError(`${CALLED}: ${text}.`)
}

function buildKafkaOptions(options: SharedOptions): FaultTestSettings['kafka'] {
  const { input, output, topics = {}, configs, port } = options
  const own = [input, output, options.deadLetter].flatMap((name) =>
    name === undefined ? [] : [[name, PARTITIONS]],
  )
  const isValid = typeof topics === 'object' && !Array.isArray(topics)
  return {
    brokers: 3,
    storage: 'memory',
    // Pass invalid topics on unchanged, because the cluster reports them.
    topics: isValid ? { ...(Object.fromEntries(own) as typeof topics), ...topics } : topics,
    configs: {
      'min.insync.replicas': 2,
      // A transaction times out on command, when the wall clock moves. The coordinator must notice that quickly.
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': 20,
      // The faults of one seed must not use up a record's deliveries.
      'group.share.delivery.count.limit': 10,
      ...configs,
    },
    port,
    // The cluster's own operations must not fail on a busy machine.
    timeoutMs: TIMEOUT_MS,
  }
}

/** With `isOrdered`, neighboring records share a key, so that concurrent work can reorder them. */
export function createRecord(index: number, isOrdered: boolean): api.WorkloadRecord {
  const id = `record-${index}`
  const key = isOrdered ? `key-${orderedKeyOf(index)}` : id
  return { id, key, value: JSON.stringify({ id }) }
}

export function orderedKeyOf(index: number): number {
  return Math.floor(index / 2) % ORDERED_KEYS
}

export function findId(text: string | null | undefined): string | undefined {
  return /record-\d+/.exec(text ?? '')?.[0]
}

function findIdInValue({ value }: api.KafkaRecord): string | undefined {
  return findId(value)
}
