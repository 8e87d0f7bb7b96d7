import { listConfigResourcesRequest } from '@samsa/protocol'
import { alterConfigsHandler } from '../../../src/handlers/033-alter-configs.ts'
import { listConfigResourcesHandler } from '../../../src/handlers/074-list-config-resources.ts'
import {
  alterRequest,
  type AlterStep,
  type DescribeStep,
  type ListStep,
  type ReplaceStep,
  describeRequest,
  replaceRequest,
  summarizeAltered,
  summarizeDescribed,
} from './apache.ts'
import type { ConfigClient } from './config-client.ts'

type Outcomes = AlterStep['result']

/** Replays a recorded request against Samsa, and returns each resource's error code and message. */
export function alter(client: ConfigClient, step: AlterStep): Outcomes {
  return summarizeAltered(client.alter(alterRequest(step.alter, step.validateOnly), 1))
}

export function replace(client: ConfigClient, step: ReplaceStep): Outcomes {
  return summarizeAltered(client.ask(alterConfigsHandler, replaceRequest(step), 2))
}

export function list(client: ConfigClient, step: ListStep): ListStep['result'] {
  const request = listConfigResourcesRequest({ resourceTypes: [...step.list] })
  const answer = client.ask(listConfigResourcesHandler, request, step.version)
  return [
    answer.errorCode,
    answer.configResources.map(({ resourceType, resourceName }) => [resourceType, resourceName]),
  ]
}

export function describe(client: ConfigClient, step: DescribeStep): DescribeStep['result'] {
  return summarizeDescribed(client.describe(describeRequest(step), 4).results)
}
