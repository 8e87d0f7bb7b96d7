import { aclOperations, aclPatternTypes, aclPermissions, aclResourceTypes } from '@samsa/protocol'
import { eventually } from '../../support/eventually.ts'
import { valuesOf } from '../../support/rights/secured-server.ts'
import { ask } from '../../support/schema-client.ts'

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
 * Apache Kafka confirms a change before its broker has applied it. A broker that has seen a later ACL come and go
 * has applied it. `port` admits super users in plain text.
 */
export async function caughtUp(port: number): Promise<void> {
  const address = { host: '127.0.0.1', port }
  const lists = (count: number): Promise<true> =>
    eventually(
      `the broker lists ${count} markers`,
      async () =>
        valuesOf(await ask(address, 'DescribeAcls', 3, filter), /^host$/).length === count ||
        undefined,
    )
  await ask(address, 'CreateAcls', 3, { creations: [marker] })
  await lists(1)
  await ask(address, 'DeleteAcls', 3, { filters: [filter] })
  await lists(0)
}
