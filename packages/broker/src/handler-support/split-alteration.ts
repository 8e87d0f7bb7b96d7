import { type Admission, respondWith, Completion } from '@samsa/base'
import { layersOf, resourceType } from '@samsa/config'
import {
  forbidNewCordons,
  alterConfigs,
  type AlterConfigsInput,
  type AlteredResource,
  type AlterOutcome,
  alterResource,
  alterConfigsErrorResponse,
} from '@samsa/metadata'
import { laterAdmission } from '@samsa/network'
import { type Api, ErrorCode } from '@samsa/protocol'
import type { SharedContext } from '../handlers/services.ts'
import { remoteController } from './remote-controller.ts'
import { securityValidation } from './security-alteration.ts'
import { sendForClient } from '../quorum/forward-request.ts'
import { InnerConnection } from '../quorum/inner-connection.ts'

/**
 * Splits a request to alter configs between this broker and the active controller. Only the broker knows its own
 * loggers, keystores and static configuration, so it changes its loggers and validates its own new configs. The
 * controller gets the remaining resources.
 */

/** Whether a request can be forwarded to the active controller unchanged. */
export function isForwardedWhole(
  context: SharedContext,
  resources: readonly AlteredResource[],
): boolean {
  if (securityValidation(context.services, resources) !== undefined) return false
  return resources.every((resource) => validated(context, resource).outcome === undefined)
}

/**
 * Handles AlterConfigs or IncrementalAlterConfigs. The last argument must list the request's config resources in
 * their original order.
 */
export function admitAlteration<
  Request extends { readonly resources: readonly unknown[] },
  Response extends { readonly responses: readonly AlterOutcome[] },
>(
  context: SharedContext,
  api: Api<Request, Response>,
  request: Request,
  input: AlterConfigsInput<Response>,
): Admission<Response> {
  const validate = securityValidation(context.services, input.resources)
  if (validate === undefined) return decide(context, api, request, input, true)
  return laterAdmission(validate(), (resources) =>
    decide(context, api, request, { ...input, resources }, false),
  )
}

function decide<
  Request extends { readonly resources: readonly unknown[] },
  Response extends { readonly responses: readonly AlterOutcome[] },
>(
  context: SharedContext,
  api: Api<Request, Response>,
  request: Request,
  input: AlterConfigsInput<Response>,
  wasForwardable: boolean,
): Admission<Response> {
  const channel = remoteController(context.services)
  if (channel === undefined) {
    const resources = input.resources.map((resource) => restricted(context, resource))
    return context.services.controller.submit(alterConfigs({ ...input, resources }), (errorCode) =>
      alterConfigsErrorResponse(input, errorCode),
    )
  }
  const resources = input.resources.map((resource) => validated(context, resource))
  const local = alterConfigsErrorResponse({ ...input, resources }, ErrorCode.REQUEST_TIMED_OUT)
  const isUndecided = (index: number): boolean => resources[index]!.outcome === undefined
  const undecided = request.resources.filter((_, index) => isUndecided(index))
  // Respond now if no config resource is left for the controller. Also respond now if all of them are left:
  // forwarding the whole request has then already been tried, and timed out.
  if (undecided.length === 0 || (wasForwardable && undecided.length === resources.length))
    return respondWith(local)
  const effect = new Completion<void>()
  const rest = { ...request, resources: undecided }
  const response = sendForClient(channel, context, api, context.version, rest).map((remote) => {
    effect.resolve()
    const decided = new Map(remote?.responses.map((outcome) => [keyOf(outcome), outcome]))
    return input.respond(local.responses.map((outcome) => decided.get(keyOf(outcome)) ?? outcome))
  })
  return { effect, response }
}

/**
 * Restricts broker config changes that a client sends directly to a controller listener. Unlike forwarded changes,
 * they have not been validated by a broker.
 */
function restricted(
  { connection, services }: SharedContext,
  resource: AlteredResource,
): AlteredResource {
  const { controllerListenerNames } = services.config.startup
  const isFromBroker =
    !controllerListenerNames.includes(connection.listenerName) ||
    connection instanceof InnerConnection
  if (isFromBroker || resource.resourceType !== resourceType.broker) return resource
  return { ...resource, alteration: forbidNewCordons(resource.alteration) }
}

const keyOf = (outcome: AlterOutcome): string => `${outcome.resourceType} ${outcome.resourceName}`

/**
 * Validates a config change that targets this broker, and attaches the error if it is invalid. Other resources are
 * returned unchanged.
 */
function validated({ services }: SharedContext, resource: AlteredResource): AlteredResource {
  const isOwn =
    resource.resourceType === resourceType.broker &&
    resource.resourceName === String(services.nodeId)
  if (!isOwn || resource.outcome !== undefined) return resource
  const [image, { startup }] = [services.metadata.image(), services.config]
  const layers = layersOf(startup, image.configs)
  const values = alterResource(image, startup, layers, resource, resource.alteration)
  return values.ok ? resource : { ...resource, outcome: values.failure }
}
