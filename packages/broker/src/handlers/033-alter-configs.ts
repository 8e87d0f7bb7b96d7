import { alterConfigsApi, alterConfigsResponse } from '@samsa/protocol'
import type { AlterConfigsRequest, AlterConfigsResponse } from '@samsa/protocol'
import { type AlteredResource, alterOperation } from '@samsa/metadata'
import type { Audited } from '@samsa/network'
import { resourcesToReplace } from '../handler-support/requested-resources.ts'
import type { SharedContext, SharedHandler } from './services.ts'
import { admitAlteration, isForwardedWhole } from '../handler-support/split-alteration.ts'

const SET = alterOperation.set

/**
 * AlterConfigs, v0-2. Replaces all configs of a resource; omitted keys revert to their inherited values. Supports
 * topics, this broker, the cluster-wide broker defaults, groups and client metrics.
 */
export const alterConfigsHandler: SharedHandler<AlterConfigsRequest, AlterConfigsResponse> = {
  api: alterConfigsApi,
  versions: [0, 2],
  isForController: (request, context) =>
    isForwardedWhole(context, resourcesOf(request, context, 'never')),

  admit(request, context) {
    const { config } = context.services
    const input = {
      resources: resourcesOf(request, context, 'always'),
      validateOnly: request.validateOnly,
      startup: config.startup,
      respond: (responses: AlterConfigsResponse['responses']) =>
        alterConfigsResponse({ responses }),
    }
    return admitAlteration(context, alterConfigsApi, request, input)
  },
}

function resourcesOf(
  request: AlterConfigsRequest,
  context: SharedContext,
  audited: Audited,
): AlteredResource[] {
  const resources = request.resources.map(({ resourceType, resourceName, configs }) => ({
    resourceType,
    resourceName,
    configs: configs.map(({ name, value }) => ({ name, value, configOperation: SET })),
  }))
  return resourcesToReplace(context, resources, audited)
}
