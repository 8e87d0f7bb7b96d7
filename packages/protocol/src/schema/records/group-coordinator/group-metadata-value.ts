import { defineRecord, bytes, int32, int64, shape, string, structs } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

const memberMetadata = shape('MemberMetadata', {
  memberId: string({ about: 'Id of the member.' }),
  groupInstanceId: string({
    about:
      'Instance id of a static member, which keeps its membership across restarts (KIP-345); null otherwise.',
    since: 3,
    nullable: '3+',
    default: null,
    ignorable: true,
  }),
  clientId: string({ about: 'Client id of the member.' }),
  clientHost: string({ about: 'Address the client connects from.' }),
  rebalanceTimeout: int32({
    about: 'How long the group waits for the member to rejoin in a rebalance, in ms.',
    since: 1,
    default: -1,
    ignorable: true,
  }),
  sessionTimeout: int32({
    about: 'Time without a heartbeat after which the member is removed, in ms.',
  }),
  subscription: bytes({ about: "The member's input to the assignor." }),
  assignment: bytes({ about: "The member's assignment." }),
})

/** A classic group with its members, written at every generation. */
export const groupMetadataValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'GroupMetadataValue',
  type: 2,
  versions: '0-4',
  flexible: '4+',
  fields: {
    protocolType: string({ about: 'Protocol type, such as "consumer" or "connect".' }),
    generation: int32({ about: 'Number of the generation.' }),
    protocol: string({
      about: 'Assignor of the generation; null when there are no members.',
      nullable: '0+',
    }),
    leader: string({
      about: 'Member that computed the assignment; null when there are no members.',
      nullable: '0+',
    }),
    currentStateTimestamp: int64({
      about: 'When the group entered its current state; -1 when unknown.',
      since: 2,
      default: -1,
      ignorable: true,
    }),
    members: structs({ about: 'The members.' }, memberMetadata),
  },
})
