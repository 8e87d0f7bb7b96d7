/** Resolves the `logging` sections of type `external`, each of which names a log4j file in a ConfigMap. */
import { failure, type Result, ROOT_LOGGER } from '@samsa/base'
import type { ConfigMap, Container, Fields, KubeObject, Labels } from '../kube/objects.ts'
import { kafkaKind } from '../resources/kinds.ts'
import type { Logging } from '../resources/shared.ts'
import { boundedList } from '../runtime/bounded-list.ts'
import type { Warning } from '../runtime/conditions.ts'
import { type Log4jFile, readLog4jFile } from './log4j-file.ts'
import {
  INVALID_LEVEL,
  logArgumentsIn,
  logArgumentsOf,
  type LogLevels,
  nodeLogLevels,
  operatorLogLevels,
} from './logging.ts'

interface LoggingSection {
  /** The path of the section's parent in the resource. */
  readonly parent: readonly string[]
  /** The name of the container that it configures; undefined if the resource has only one. */
  readonly container?: string
  readonly levelsOf: (loggers: Labels) => LogLevels
}

const KAFKA_SECTIONS: readonly LoggingSection[] = [
  { parent: ['spec', 'kafka'], container: 'kafka', levelsOf: nodeLogLevels },
  ...['topic', 'user'].map((entity) => ({
    parent: ['spec', 'entityOperator', `${entity}Operator`],
    container: `${entity}-operator`,
    levelsOf: operatorLogLevels,
  })),
  { parent: ['spec', 'cruiseControl'], container: 'cruise-control', levelsOf: operatorLogLevels },
]
const COMPONENT_SECTIONS: readonly LoggingSection[] = [
  { parent: ['spec'], levelsOf: operatorLogLevels },
]

const CONFIG_MAP_NAME = /^(?=.{1,253}$)[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/
/** Longer names from a file are truncated in the status. */
const NAME_LENGTH_MAX = 100

export interface LoggingSources {
  /** Those of `listLoggingConfigMaps` that exist. */
  readonly configMaps: readonly ConfigMap[]
  /** The resource's current containers, whose levels are kept if a file cannot be read. */
  readonly containers: readonly Container[]
}

export interface ResolvedLogging<Of> {
  /** A copy of the resource, in which each section of type `external` has `resolvedArguments`. */
  readonly resource: Of
  readonly warnings: readonly Warning[]
}

/** Lists the names of the ConfigMaps that a resource's `logging` sections refer to. */
export function listLoggingConfigMaps(resource: KubeObject): string[] {
  const names = externalSectionsOf(resource).map(
    ({ logging }) => logging.valueFrom?.configMapKeyRef?.name ?? '',
  )
  return [...new Set(names)].filter((name) => CONFIG_MAP_NAME.test(name))
}

/** Never rejects the resource: a log level is no reason to stop repairing pods, or to restart them. */
export function resolveLogging<Of extends KubeObject>(
  given: Of,
  { configMaps, containers }: LoggingSources,
): ResolvedLogging<Of> {
  if (externalSectionsOf(given).length === 0) return { resource: given, warnings: [] }
  // Unlike structuredClone, this separates sections that share an object through a YAML alias.
  const resource = JSON.parse(JSON.stringify(given)) as Of
  const problems: string[] = []
  const notes: string[] = []
  for (const { parent, container, levelsOf, logging } of externalSectionsOf(resource)) {
    const path = `${parent.join('.')}.logging`
    const file = readFile(logging, configMaps, levelsOf)
    if (file.ok) {
      const found = levelsOf(file.value.loggers)
      Object.assign(logging, { resolvedArguments: stableArgumentsOf(found) })
      notes.push(`${path}: ${describeIgnored(file.value, found)}.`)
      continue
    }
    const current = containers.find(({ name }) => name === (container ?? name))
    Object.assign(logging, { resolvedArguments: logArgumentsIn(current) })
    problems.push(`${path}: ${file.failure}.`)
  }
  const warnings: Warning[] = []
  if (problems.length > 0) {
    const message = `${problems.join(' ')} Until that is corrected, the log levels stay as they are, or at their defaults.`
    warnings.push({ reason: 'LoggingUnavailable', message })
  }
  if (notes.length > 0)
    warnings.push({ reason: 'ExternalLogging', message: notes.join(' '), isNote: true })
  return { resource, warnings }
}

/** Sorts the levels and omits the default, so that neither the order of keys nor a root level of INFO restarts a pod. */
function stableArgumentsOf({ levels }: LogLevels): string[] {
  const changed = [...levels].filter(([name, level]) => name !== ROOT_LOGGER || level !== 'info')
  return logArgumentsOf(new Map(changed.sort(([one], [other]) => (one < other ? -1 : 1))))
}

function externalSectionsOf(resource: KubeObject): (LoggingSection & { logging: Logging })[] {
  const sections = resource.kind === kafkaKind.name ? KAFKA_SECTIONS : COMPONENT_SECTIONS
  return sections.flatMap((section) => {
    const parent = section.parent.reduce<Fields | undefined>(
      (fields, name) => fields?.[name] as Fields | undefined,
      resource,
    )
    const logging = parent?.['logging'] as Logging | undefined
    return logging?.type === 'external' ? [{ ...section, logging }] : []
  })
}

/** A file with an invalid level fails as a whole, so that a typo does not restart the pods without that level. */
function readFile(
  { valueFrom }: Logging,
  configMaps: readonly ConfigMap[],
  levelsOf: LoggingSection['levelsOf'],
): Result<Log4jFile, string> {
  const { name, key } = valueFrom?.configMapKeyRef ?? {}
  if (!name || !key) return failure('valueFrom.configMapKeyRef needs a name and a key')
  const configMap = configMaps.find(({ metadata }) => metadata.name === name)
  if (configMap === undefined) return failure(`the ConfigMap ${name} was not found`)
  const data = configMap.data ?? {}
  if (!Object.hasOwn(data, key)) return failure(`the ConfigMap ${name} has no key ${key}`)
  const source = `${key} in the ConfigMap ${name}`
  const file = readLog4jFile(String(data[key]))
  if (!file.ok) return failure(`${source} cannot be used: ${file.failure}`)
  const { unused } = levelsOf(file.value.loggers)
  const invalid = [...unused].find(([, why]) => why === INVALID_LEVEL)?.[0]
  if (invalid === undefined) return file
  return failure(
    `${source} gives ${invalid.slice(0, NAME_LENGTH_MAX)} an invalid level or variable: ${INVALID_LEVEL}`,
  )
}

function describeIgnored({ loggers, variables }: Log4jFile, { unused }: LogLevels): string {
  const names = [...unused.keys()].map((key) =>
    key.startsWith('logger.')
      ? (loggers[key.replace(/\.level$/, '.name')] ?? key)
      : key.replace(/^log4j\.logger\./, ''),
  )
  const list = (items: readonly string[]): string =>
    boundedList([...new Set(items)], (item) => item.slice(0, NAME_LENGTH_MAX))
  return [
    "only the file's levels are used, not its appenders or layouts",
    ...(names.length > 0 ? [`Samsa has no logger for ${list(names)}`] : []),
    ...(variables.length > 0 ? [`the defaults apply for the variables ${list(variables)}`] : []),
  ].join('; ')
}
