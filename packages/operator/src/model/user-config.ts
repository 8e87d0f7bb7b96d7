/** `spec.kafka.config`. */
import { loadStaticConfig } from '@samsa/config'
import type { KafkaClusterSpec } from '../resources/kafka.ts'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import { warnOfIdleKeys } from './idle-config.ts'
import type { Warn } from './plan.ts'
import { propertiesText, type Property } from './properties.ts'

/** What the operator sets itself: Strimzi's list, the port of the probes and our config providers. */
const FORBIDDEN_PREFIXES: readonly string[] =
  `listeners advertised. broker. listener. host.name port inter.broker.listener.name sasl. ssl. security. password.
  log.dir zookeeper. authorizer. super.user node.id process.roles controller. metadata.log.dir cordoned.log.dirs
  cruise.control.metrics. client.quota.callback.static. prometheus.metrics.reporter. samsa.http.address
  config.providers.strimzi`.split(/\s+/)

const EXCEPTIONS: readonly RegExp[] = [
  /^ssl\.(cipher\.suites|protocol|enabled\.protocols)$/,
  /^broker\.(session\.timeout|heartbeat\.interval)\.ms$/,
  /^controller\.quorum\.(election\.backoff\.max|election\.timeout|fetch\.timeout)\.ms$/,
  /^listener\.name\.[^.]+\.(max\.connections|max\.connection\.creation\.rate)$/,
  /^listener\.name\..+\.connections\.max\.reauth\.ms$/,
]

/** The least that a node needs, beside which the user's keys are tried. */
const TRIAL_NODE: readonly Property[] = [
  ['node.id', '0'],
  ['process.roles', 'broker,controller'],
  ['listeners', 'PLAINTEXT://localhost:9092,CONTROLLER://localhost:9090'],
  ['controller.listener.names', 'CONTROLLER'],
  ['controller.quorum.voters', '0@localhost:9090'],
]

function isForbidden(key: string): boolean {
  return (
    FORBIDDEN_PREFIXES.some((prefix) => key.startsWith(prefix)) &&
    !EXCEPTIONS.some((exception) => exception.test(key))
  )
}

/** The keys that a user may set, in order, with their values as text. */
export function userConfigOf({ config = {} }: KafkaClusterSpec): ReadonlyMap<string, string> {
  const keys = Object.keys(config).filter((key) => !isForbidden(key))
  return new Map(keys.sort().map((key) => [key, textOf(key, config[key])]))
}

function textOf(key: string, value: unknown): string {
  if (typeof value === 'string') return value
  if (typeof value === 'number' || typeof value === 'boolean') return String(value)
  if (Array.isArray(value)) return value.map((item) => textOf(key, item)).join(',')
  throw new RefusedResourceError(
    `spec.kafka.config needs text, a number, true or false for ${key}.`,
  )
}

/** What a config provider gives is known only in the pod. */
export function hasPlaceholder(value: string): boolean {
  return /\$\{.*:.*\}/.test(value)
}

/** Refuses here what would keep a node from starting, before any pod is replaced for it. */
export function checkUserConfig(spec: KafkaClusterSpec, warn: Warn): void {
  const known = [...userConfigOf(spec)].filter(([, value]) => !hasPlaceholder(value))
  const loaded = loadStaticConfig({ propertiesText: propertiesText([...TRIAL_NODE, ...known]) })
  if (!loaded.ok) {
    const faults = loaded.failure.map(({ message }) => message).join(' ')
    throw new RefusedResourceError(`No node starts with this spec.kafka.config. ${faults}`)
  }
  const forbidden = Object.keys(spec.config ?? {}).filter(isForbidden)
  if (forbidden.length > 0) {
    warn({
      reason: 'ForbiddenConfiguration',
      message: `These keys of spec.kafka.config are the operator's to set, and are left out: ${forbidden.sort().join(', ')}. Remove them.`,
    })
  }
  const { unusedKeys, warnings } = loaded.value
  const idle = new Set([...unusedKeys, ...warnings.map(({ key }) => key)])
  const ignored = known.map(([key]) => key).filter((key) => idle.has(key))
  warnOfIdleKeys(ignored, warn)
}
