import { defineRecord, array, int32, int8, uuid } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Metadata record that changes a partition. A field left at its default value means no change. */
export const partitionChangeRecord: StoredSchema = defineRecord({
  origin: 'metadata',
  name: 'PartitionChangeRecord',
  type: 5,
  versions: '0-2',
  flexible: '0+',
  fields: {
    partitionId: int32({ about: 'Number of the partition.', default: -1 }),
    topicId: uuid({ about: 'Id of the topic.' }),
    isr: array('int32', {
      about: 'The new ISR; null when unchanged.',
      nullable: '0+',
      tag: 0,
      default: null,
    }),
    leader: int32({
      about:
        'The new leader; -1 for none, -2 when unchanged. Any value but -2 increments the leader epoch.',
      tag: 1,
      default: -2,
    }),
    replicas: array('int32', {
      about: 'Brokers with a replica; null when unchanged.',
      nullable: '0+',
      tag: 2,
      default: null,
    }),
    removingReplicas: array('int32', {
      about: 'Replicas that a reassignment is removing; null when unchanged.',
      nullable: '0+',
      tag: 3,
      default: null,
    }),
    addingReplicas: array('int32', {
      about: 'Replicas that a reassignment is adding; null when unchanged.',
      nullable: '0+',
      tag: 4,
      default: null,
    }),
    leaderRecoveryState: int8({
      about: '0 recovered, 1 recovering after an unclean election, -1 unchanged.',
      tag: 5,
      default: -1,
    }),
    directories: array('uuid', {
      about:
        'Directory of each replica, in the order of the replicas; null when unchanged (KIP-858).',
      since: 1,
      nullable: '1+',
      tag: 8,
      default: null,
    }),
    eligibleLeaderReplicas: array('int32', {
      about: 'Eligible leader replicas (ELR); null when unchanged (KIP-966).',
      since: 2,
      nullable: '2+',
      tag: 6,
      default: null,
    }),
    lastKnownElr: array('int32', {
      about: 'Replicas that were in the ELR before an unclean shutdown; null when unchanged.',
      since: 2,
      nullable: '2+',
      tag: 7,
      default: null,
    }),
  },
})
