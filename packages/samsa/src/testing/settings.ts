import { type Clock, type Logger, type Random, silentLogger } from '@samsa/base'
import { NodeClock, NodeRandom } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import type { LocalSecurity } from '@samsa/cli/local'
import type { BatchTools } from '@samsa/protocol'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import type * as api from '../../types/testing.d.ts'
import { loggerOf } from '../logger.ts'
import { checkInteger, checkText, refuseUnknownOptions } from '../options.ts'
import { Faults } from './faults/faults.ts'
import { securityOf } from './security.ts'
import { timeoutOf } from './wait.ts'

const TIMEOUT_MS = 4000
/** Between the seeds of two parts, so that neighbouring seeds have nothing in common. */
const PART_OFFSET = 0x10_00_00_01
/** They share one thread. */
const BROKERS_MAX = 9

const optionNames = [
  'topics',
  'brokers',
  'configs',
  'tls',
  'sasl',
  'users',
  'acls',
  'storage',
  'memoryBytesMax',
  'directory',
  'port',
  'seed',
  'logger',
  'timeoutMs',
] as const

/** What all nodes of a test have in common, from one of their lives to the next. */
export interface Settings {
  readonly options: api.KafkaOptions
  /** Of the nodes. */
  readonly ids: readonly number[]
  readonly clock: Clock
  /** Of the object itself; nodes have their own. */
  readonly random: Random
  readonly security: LocalSecurity | undefined
  readonly faults: Faults
  readonly logger: Logger
  readonly tools: BatchTools
  readonly timeoutMs: number
}

/** Throws a `TypeError` for options that are none. */
export function settingsOf(options: api.KafkaOptions): Settings {
  checkOptions(options)
  const clock = new NodeClock({ holdsProcess: false })
  const ids = Array.from({ length: options.brokers ?? 1 }, (_, index) => index + 1)
  return {
    options,
    ids,
    clock,
    random: randomOf(options.seed, 0),
    security: securityOf(options),
    faults: new Faults(clock, ids),
    logger: options.logger === undefined ? silentLogger : loggerOf(options.logger),
    tools: createBatchTools(loadNodeAccelerators()),
    timeoutMs: timeoutOf('startKafka', options.timeoutMs ?? TIMEOUT_MS),
  }
}

function checkOptions(options: api.KafkaOptions): void {
  refuseUnknownOptions('startKafka', options, optionNames)
  const { brokers, configs = {}, directory, seed, topics = {} } = options
  if (brokers !== undefined) checkInteger('startKafka', 'brokers', brokers, 1, BROKERS_MAX)
  if (seed !== undefined) checkInteger('startKafka', 'seed', seed)
  if (directory !== undefined) checkText('startKafka', 'directory', directory)
  for (const key of ['log.dirs', 'log.dir'].filter((name) => name in configs)) {
    throw new TypeError(`startKafka: the option directory says what ${key} would say in configs.`)
  }
  if (Array.isArray(topics) || typeof topics !== 'object') {
    throw new TypeError(
      'startKafka: topics are an object such as { orders: 3 }, not a list or a text.',
    )
  }
}

/** What one part of a cluster draws has no bearing on what others do. */
export function randomOf(seed: number | undefined, part: number): Random {
  return seed === undefined ? new NodeRandom() : new SeededRandom(seed + part * PART_OFFSET)
}
