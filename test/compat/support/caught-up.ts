import { aclOperations, aclPatternTypes, aclPermissions, aclResourceTypes } from '@samsa/protocol'
import { eventually } from '../../support/eventually.ts'
import { valuesOf } from '../../support/rights/secured-server.ts'
import { sendRequest } from '../../support/schema-client.ts'

const [resourceType, resourcePatternType, resourceName] = [
  aclResourceTypes.group,
  aclPatternTypes.literal,
  'marker',
]
const entry = { operation: aclOperations.describe, permissionType: aclPermissions.allow }
const marker = {
  ...entry,
  resourceType,
  resourceName,
  resourcePatternType,
  principal: 'User:marker',
  host: '*',
}
const filter = {
  ...entry,
  resourceTypeFilter: resourceType,
  resourceNameFilter: resourceName,
  patternTypeFilter: resourcePatternType,
  principalFilter: null,
  hostFilter: null,
}

/**
 * Waits until the broker has applied all earlier metadata changes, by creating and deleting a marker ACL. Apache
 * Kafka acknowledges a change before its broker applies it. `port` must be a plaintext listener with super user
 * access.
 */
export async function waitUntilApplied(port: number): Promise<void> {
  const address = { host: '127.0.0.1', port }
  const lists = (count: number): Promise<true> =>
    eventually(
      `the broker lists ${count} markers`,
      async () =>
        valuesOf(await sendRequest(address, 'DescribeAcls', 3, filter), /^host$/).length ===
          count || undefined,
    )
  await sendRequest(address, 'CreateAcls', 3, { creations: [marker] })
  await lists(1)
  await sendRequest(address, 'DeleteAcls', 3, { filters: [filter] })
  await lists(0)
}
