import { defineRecord, array, bytes, int32, string, struct, structs } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Metadata that a consumer group member sent in its heartbeats. */
export const consumerGroupMemberMetadataValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'ConsumerGroupMemberMetadataValue',
  type: 5,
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
    subscribedTopicNames: array('string', { about: 'Subscribed topics.' }),
    subscribedTopicRegex: string({
      about: 'Regular expression that the member subscribes to; null if there is none.',
      nullable: '0+',
    }),
    rebalanceTimeoutMs: int32({
      about: 'How long the member may take to revoke partitions; -1 when unknown.',
      default: -1,
    }),
    serverAssignor: string({
      about: 'Preferred server-side assignor; null without preference.',
      nullable: '0+',
    }),
    classicMemberMetadata: struct(
      {
        about: 'Extra metadata of a member that uses the classic protocol (KIP-848).',
        nullable: '0+',
        tag: 0,
      },
      {
        sessionTimeoutMs: int32({
          about: 'Time without a heartbeat after which the member is removed.',
        }),
        supportedProtocols: structs(
          { about: 'Assignors that the member supports.' },
          {
            name: string({ about: 'Name of the assignor.' }),
            metadata: bytes({ about: "The member's input to the assignor." }),
          },
        ),
      },
    ),
  },
})
