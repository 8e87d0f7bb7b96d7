import type { SharedContext } from '../handlers/services.ts'
import { checkConfigAccess } from './config-access.ts'
import { resourceType } from '@samsa/config'
import { alterLoggers } from './alter-loggers.ts'
import {
  type AlteredResource,
  validateChanges,
  type ConfigChange,
  type ConfigResource,
  fullAlteration,
  invalidRequest,
  type ApiError,
  incrementalAlteration,
} from '@samsa/metadata'
import type { AclOperation, Audited } from '@samsa/network'

/** A config resource and the changes that a request specifies for it. */
export interface RequestedResource extends ConfigResource {
  readonly configs: readonly ConfigChange[]
}

function findDuplicates(resources: readonly ConfigResource[]): ReadonlySet<ConfigResource> {
  const first = new Map<string, ConfigResource>()
  const duplicates = new Set<ConfigResource>()
  for (const resource of resources) {
    const id = `${resource.resourceType} ${resource.resourceName}`
    const earlier = first.get(id)
    if (earlier === undefined) first.set(id, resource)
    else duplicates.add(earlier).add(resource)
  }
  return duplicates
}

/** Checks that do not depend on the resource's current configs: duplicates, malformed changes and authorization. */
function validateResource(
  context: SharedContext,
  resource: RequestedResource,
  duplicates: ReadonlySet<ConfigResource>,
  audited: Audited,
): ApiError | null {
  if (duplicates.has(resource)) return invalidRequest('Each resource must appear at most once.')
  return (
    validateChanges(resource.configs) ??
    checkConfigAccess(context, operationFor(context, resource), resource, audited)
  )
}

/**
 * Returns the ACL operation needed to alter a config resource. As in Apache Kafka, changing loggers on a controller
 * listener requires ClusterAction.
 */
function operationFor(
  { connection, services }: SharedContext,
  resource: ConfigResource,
): AclOperation {
  const isOfController = services.config.startup.controllerListenerNames.includes(
    connection.listenerName,
  )
  return isOfController && resource.resourceType === resourceType.brokerLogger
    ? 'clusterAction'
    : 'alterConfigs'
}

function loggersOutcome(
  { services }: SharedContext,
  { resourceName, configs }: RequestedResource,
  validateOnly: boolean,
): ApiError | null {
  const node = { id: services.nodeId, name: resourceName }
  return alterLoggers(services.loggers, node, configs, validateOnly)
}

/**
 * Validates the resources of IncrementalAlterConfigs. Logger changes are applied immediately, because log levels
 * are not stored in the metadata.
 */
export function resourcesToAlter(
  context: SharedContext,
  resources: readonly RequestedResource[],
  validateOnly: boolean,
  audited: Audited,
): AlteredResource[] {
  const duplicates = findDuplicates(resources)
  return resources.map((resource) => {
    const { resourceType: type, resourceName, configs } = resource
    const altered = { resourceType: type, resourceName, alteration: incrementalAlteration(configs) }
    const apiError = validateResource(context, resource, duplicates, audited)
    if (apiError !== null) return { ...altered, outcome: apiError }
    if (type !== resourceType.brokerLogger) return altered
    return { ...altered, outcome: loggersOutcome(context, resource, validateOnly) }
  })
}

/** Validates the resources of AlterConfigs, which does not support broker loggers. */
export function resourcesToReplace(
  context: SharedContext,
  resources: readonly RequestedResource[],
  audited: Audited,
): AlteredResource[] {
  const duplicates = findDuplicates(resources)
  return resources.map((resource) => {
    const { resourceType: type, resourceName, configs } = resource
    const altered = { resourceType: type, resourceName, alteration: fullAlteration(configs) }
    const apiError = validateResource(context, resource, duplicates, audited)
    return apiError === null ? altered : { ...altered, outcome: apiError }
  })
}
