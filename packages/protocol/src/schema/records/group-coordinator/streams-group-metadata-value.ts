import { defineRecord, int32, int64Wide, shape, string, structs } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

const lastAssignmentConfig = shape('LastAssignmentConfig', {
  key: string({ about: 'Name of the setting.' }),
  value: string({ about: 'Value of the setting.' }),
})

/** A streams group's epoch and the metadata it is based on. */
export const streamsGroupMetadataValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'StreamsGroupMetadataValue',
  type: 17,
  versions: '0',
  flexible: '0+',
  fields: {
    epoch: int32({
      about:
        'Group epoch, incremented whenever members, subscriptions or subscribed topics change.',
    }),
    metadataHash: int64Wide({
      about: 'Hash of the topics that the group reads, with their partitions and racks (KIP-1101).',
    }),
    validatedTopologyEpoch: int32({
      about: 'Topology epoch that was last validated against the existing topics.',
      tag: 0,
      default: -1,
    }),
    lastAssignmentConfigs: structs(
      {
        about: 'Settings used for the last assignment; null when unknown.',
        nullable: '0+',
        tag: 1,
      },
      lastAssignmentConfig,
    ),
    storedDescriptionTopologyEpoch: int32({
      about:
        'Topology epoch whose description is stored; -1 when none, -2 when uncertain (KIP-1331).',
      tag: 2,
      default: -1,
    }),
    failedDescriptionTopologyEpoch: int32({
      about: 'Topology epoch whose description could not be stored; -1 when none.',
      tag: 3,
      default: -1,
    }),
  },
})
