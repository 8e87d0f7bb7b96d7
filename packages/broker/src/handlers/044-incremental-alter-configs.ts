import { incrementalAlterConfigsApi, incrementalAlterConfigsResponse } from '@samsa/protocol'
import type {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '@samsa/protocol'
import { resourcesToAlter } from '../handler-support/requested-resources.ts'
import type { SharedHandler } from './services.ts'
import { admitAlteration, isForwardedWhole } from '../handler-support/split-alteration.ts'

/**
 * IncrementalAlterConfigs, v0-1, for topics, this broker, the cluster-wide broker defaults, groups, client metrics
 * and this node's loggers. The controller handles everything except loggers, and responds once the records are
 * committed.
 */
export const incrementalAlterConfigsHandler: SharedHandler<
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse
> = {
  api: incrementalAlterConfigsApi,
  versions: [0, 1],
  isForController: ({ resources }, context) =>
    isForwardedWhole(context, resourcesToAlter(context, resources, true, 'never')),

  admit(request, context) {
    const { resources, validateOnly } = request
    const { config } = context.services
    const input = {
      resources: resourcesToAlter(context, resources, validateOnly, 'always'),
      validateOnly,
      startup: config.startup,
      respond: (responses: IncrementalAlterConfigsResponse['responses']) =>
        incrementalAlterConfigsResponse({ responses }),
    }
    return admitAlteration(context, incrementalAlterConfigsApi, request, input)
  },
}
