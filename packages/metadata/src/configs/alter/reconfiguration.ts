import {
  brokerValue,
  checkTieringDefaults,
  type ConfigLayers,
  type ConfigValue,
  staticKeys,
} from '@samsa/config'

/**
 * Kafka lets a thread pool grow or shrink by at most a factor of two. Samsa enforces the same rule, also for the pools
 * that it does not have.
 */
const threadPools: readonly string[] = [
  'background.threads',
  'num.io.threads',
  'num.network.threads',
  'num.recovery.threads.per.data.dir',
  'num.replica.fetchers',
  'remote.log.manager.copier.thread.pool.size',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.follower.thread.pool.size',
  'remote.log.reader.threads',
]
const CLEANERS = 'log.cleaner.threads'
const REPORTERS = 'metric.reporters'

type ValueOf = (name: string) => ConfigValue | null

function checkPoolResize(name: string, before: number, after: number): string | undefined {
  const isLess = after < Math.trunc(before / 2)
  if (!isLess && after <= before * 2) return undefined
  if (name === CLEANERS) {
    const change = isLess ? 'reduced to less than half' : 'increased to more than double'
    return `Log cleaner threads cannot be ${change} the current value ${before}`
  }
  const limit = isLess ? 'be at least half' : 'not be greater than double'
  const what = `Dynamic thread count update validation failed for ${name}=${after}`
  return `${what}, value should ${limit} the current value ${before}`
}

function findProblem(before: ValueOf, after: ValueOf): string | undefined {
  for (const name of [...threadPools, CLEANERS]) {
    const problem = checkPoolResize(name, before(name)?.number ?? 1, after(name)?.number ?? 1)
    if (problem !== undefined) return problem
  }
  for (const name of ['max.connections', 'max.connection.creation.rate']) {
    if (after(name)?.number === 0) return `Invalid ${name} 0`
  }
  const isKnown = (reporter: string): boolean => reporter === staticKeys.get(REPORTERS)?.defaultText
  if (
    after(REPORTERS)?.text !== before(REPORTERS)?.text &&
    !after(REPORTERS)?.list.every(isKnown)
  ) {
    return `Validation of dynamic config update of Set(${REPORTERS}) failed with class class kafka.server.DynamicMetricsReporters`
  }
  return checkTieringDefaults(after)
}

/**
 * Applies Kafka's reconfiguration checks to a change of dynamic broker configs. Returns Kafka's error message, or
 * undefined if the change is valid.
 */
export function validateReconfiguration(
  before: ConfigLayers,
  after: ConfigLayers,
): string | undefined {
  const problem = findProblem(
    (name) => brokerValue(before, name),
    (name) => brokerValue(after, name),
  )
  if (problem === undefined) return undefined
  const exception = 'org.apache.kafka.common.config.ConfigException'
  return `Invalid value ${exception}: ${problem} for configuration Invalid dynamic configuration`
}
