import {
  alterConfigsRequest,
  alterConfigsRequestResource,
  alterConfigsRequestResourceConfig,
  describeConfigsRequest,
  describeConfigsRequestResource,
  type DescribeConfigsResponseResultConfig,
  listConfigResourcesRequest,
} from '@samsa/protocol'
import { alterConfigsHandler } from '../../../src/handlers/033-alter-configs.ts'
import { listConfigResourcesHandler } from '../../../src/handlers/074-list-config-resources.ts'
import {
  alterRequest,
  type AlterStep,
  type DescribeStep,
  type ListStep,
  type ReplaceStep,
  type DescribedConfig,
} from './apache.ts'
import type { ConfigClient } from './config-client.ts'

type Outcomes = AlterStep['result']

const outcomesOf = (
  responses: readonly { readonly errorCode: number; readonly errorMessage: string | null }[],
): Outcomes => responses.map(({ errorCode, errorMessage }) => [errorCode, errorMessage])

/** Replays a recorded request against Samsa, and returns each resource's error code and message. */
export function alter(client: ConfigClient, step: AlterStep): Outcomes {
  return outcomesOf(client.alter(alterRequest(step.alter, step.validateOnly), 1).responses)
}

export function replace(client: ConfigClient, step: ReplaceStep): Outcomes {
  const request = alterConfigsRequest({
    validateOnly: step.validateOnly,
    resources: step.replace.map(([resourceType, resourceName, configs]) =>
      alterConfigsRequestResource({
        resourceType,
        resourceName,
        configs: configs.map(([name, value]) => alterConfigsRequestResourceConfig({ name, value })),
      }),
    ),
  })
  return outcomesOf(client.ask(alterConfigsHandler, request, 2).responses)
}

export function list(client: ConfigClient, step: ListStep): ListStep['result'] {
  const request = listConfigResourcesRequest({ resourceTypes: [...step.list] })
  const answer = client.ask(listConfigResourcesHandler, request, step.version)
  return [
    answer.errorCode,
    answer.configResources.map(({ resourceType, resourceName }) => [resourceType, resourceName]),
  ]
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

export function describe(client: ConfigClient, step: DescribeStep): DescribeStep['result'] {
  const request = describeConfigsRequest({
    includeSynonyms: step.synonyms,
    resources: step.describe.map(([resourceType, resourceName, configurationKeys]) =>
      describeConfigsRequestResource({ resourceType, resourceName, configurationKeys }),
    ),
  })
  return client
    .describe(request, 4)
    .results.map(({ errorCode, errorMessage, configs }) => [
      errorCode,
      errorMessage ?? '',
      configs.map(describedConfig),
    ])
}
