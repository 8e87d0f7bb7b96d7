import { defineRecord, int32, shape, string, struct, structs, uint16 } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

const endpoint = shape('Endpoint', {
  host: string({ about: 'Host of the application instance.' }),
  port: uint16({ about: 'Port of the application instance.' }),
})

const keyValue = shape('KeyValue', {
  key: string({ about: 'Name.' }),
  value: string({ about: 'Value.' }),
})

/** Metadata that a streams group member sent in its heartbeats. */
export const streamsGroupMemberMetadataValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'StreamsGroupMemberMetadataValue',
  type: 19,
  versions: '0',
  flexible: '0+',
  fields: {
    instanceId: string({
      about:
        'Instance id of a static member, which keeps its membership across restarts; null otherwise.',
      nullable: '0+',
    }),
    rackId: string({ about: 'Rack of the member; null when unknown.', nullable: '0+' }),
    clientId: string({ about: 'Client id of the member.' }),
    clientHost: string({ about: 'Address the client connects from.' }),
    rebalanceTimeoutMs: int32({
      about: 'How long the member may take to revoke tasks.',
      default: -1,
    }),
    topologyEpoch: int32({ about: 'Version of the topology that the member runs.' }),
    processId: string({ about: 'Id of the application instance.' }),
    userEndpoint: struct(
      {
        about: 'Endpoint for interactive queries; null if there is none.',
        nullable: '0+',
        default: null,
      },
      endpoint,
    ),
    clientTags: structs({ about: 'Tags for rack-aware placement of standby tasks.' }, keyValue),
  },
})
