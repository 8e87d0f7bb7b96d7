import { defineRecord, array, string } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Metadata that a share group member sent in its heartbeats. */
export const shareGroupMemberMetadataValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'ShareGroupMemberMetadataValue',
  type: 10,
  versions: '0',
  flexible: '0+',
  fields: {
    rackId: string({ about: 'Rack of the member; null when unknown.', nullable: '0+' }),
    clientId: string({ about: 'Client id of the member.' }),
    clientHost: string({ about: 'Address the client connects from.' }),
    subscribedTopicNames: array('string', { about: 'Subscribed topics.' }),
  },
})
