import { readFileSync } from 'node:fs'
import {
  alterConfigsRequest,
  alterConfigsRequestResource,
  alterConfigsRequestResourceConfig,
  describeConfigsRequest,
  describeConfigsRequestResource,
  type DescribeConfigsResponseResultConfig,
  type AlterConfigsRequest,
  type DescribeConfigsRequest,
  type DescribeConfigsResponse,
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsRequestResource,
  incrementalAlterConfigsRequestResourceConfig,
  type IncrementalAlterConfigsRequest,
} from '@samsa/protocol'

type Change = readonly [name: string, operation: number, value: string | null]

/** A recorded request's changes, and the error code and message returned for each resource. */
export interface AlterStep {
  readonly alter: readonly (readonly [type: number, name: string, changes: readonly Change[]])[]
  readonly validateOnly: boolean
  readonly result: readonly (readonly [code: number, message: string | null])[]
}

/**
 * One config in a DescribeConfigs response: name, value, source, read-only, sensitive, type, synonyms (name, value,
 * source).
 */
export type DescribedConfig = readonly [
  string,
  string | null,
  number,
  boolean,
  boolean,
  number,
  readonly (readonly [string, string | null, number])[],
]

export interface DescribeStep {
  readonly describe: readonly (readonly [type: number, name: string, keys: string[] | null])[]
  readonly synonyms: boolean
  readonly result: readonly (readonly [
    code: number,
    message: string,
    configs: readonly DescribedConfig[],
  ])[]
}

export interface CreateStep {
  readonly create: readonly (readonly [
    topic: string,
    configs: readonly (readonly [string, string | null])[],
  ])[]
  readonly validateOnly: boolean
  /**
   * The CreateTopics result for each topic. Each config is a tuple of name, value, source, read-only flag and
   * sensitive flag.
   */
  readonly result: readonly (readonly [
    code: number,
    message: string | null,
    configs: readonly unknown[][],
  ])[]
}

/** An AlterConfigs step, with the complete new configs of each resource. */
export interface ReplaceStep {
  readonly replace: readonly (readonly [
    type: number,
    name: string,
    configs: readonly (readonly [string, string | null])[],
  ])[]
  readonly validateOnly: boolean
  readonly result: AlterStep['result']
}

export interface ListStep {
  readonly list: readonly number[]
  readonly version: number
  readonly result: readonly [
    code: number,
    resources: readonly (readonly [type: number, name: string])[],
  ]
}

export interface TopicsStep {
  readonly topics: readonly string[]
}

interface Session<Step> {
  readonly properties: string
  readonly steps: readonly Step[]
}

function read<Step>(file: string): Session<Step> {
  const text = readFileSync(new URL(file, import.meta.url), 'utf8')
  const [first = '', ...lines] = text.trimEnd().split('\n')
  const { properties } = JSON.parse(first) as { properties: string }
  return { properties, steps: lines.map((line) => JSON.parse(line) as Step) }
}

/**
 * A recorded session with Apache Kafka 4.4.0 (one node, eligible leader replicas off): its properties, then every
 * request and response in order.
 */
export const apacheSession = (): Session<AlterStep | DescribeStep | CreateStep> =>
  read('apache-configs.jsonl')

/**
 * Requests and responses recorded from Apache Kafka for AlterConfigs and ListConfigResources, and for group, client
 * metrics and logger configs.
 */
export const resourcesSession = (): Session<
  AlterStep | DescribeStep | ReplaceStep | ListStep | TopicsStep
> => read('apache-resources.jsonl')

export function alterRequest(
  alter: AlterStep['alter'],
  validateOnly: boolean = false,
): IncrementalAlterConfigsRequest {
  return incrementalAlterConfigsRequest({
    validateOnly,
    resources: alter.map(([resourceType, resourceName, changes]) =>
      incrementalAlterConfigsRequestResource({
        resourceType,
        resourceName,
        configs: changes.map(([name, configOperation, value]) =>
          incrementalAlterConfigsRequestResourceConfig({ name, configOperation, value }),
        ),
      }),
    ),
  })
}

export function replaceRequest(step: ReplaceStep): AlterConfigsRequest {
  return alterConfigsRequest({
    validateOnly: step.validateOnly,
    resources: step.replace.map(([resourceType, resourceName, configs]) =>
      alterConfigsRequestResource({
        resourceType,
        resourceName,
        configs: configs.map(([name, value]) => alterConfigsRequestResourceConfig({ name, value })),
      }),
    ),
  })
}

export function describeRequest(step: DescribeStep): DescribeConfigsRequest {
  return describeConfigsRequest({
    includeSynonyms: step.synonyms,
    resources: step.describe.map(([resourceType, resourceName, configurationKeys]) =>
      describeConfigsRequestResource({ resourceType, resourceName, configurationKeys }),
    ),
  })
}

export function summarizeAltered(response: {
  readonly responses: readonly {
    readonly errorCode: number
    readonly errorMessage: string | null
  }[]
}): AlterStep['result'] {
  return response.responses.map(({ errorCode, errorMessage }) => [errorCode, errorMessage])
}

const describedConfig = (config: DescribeConfigsResponseResultConfig): DescribedConfig => [
  config.name,
  config.value,
  config.configSource,
  config.readOnly,
  config.isSensitive,
  config.configType,
  config.synonyms.map(({ name, value, source }) => [name, value, source]),
]

export function summarizeDescribed(
  results: DescribeConfigsResponse['results'],
): DescribeStep['result'] {
  return results.map(({ errorCode, errorMessage, configs }) => [
    errorCode,
    errorMessage ?? '',
    configs.map(describedConfig),
  ])
}
