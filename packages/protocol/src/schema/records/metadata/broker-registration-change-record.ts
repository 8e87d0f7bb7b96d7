import { defineRecord, array, int32, int64, int8 } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Changes a broker's registration. Fields at their default value stay unchanged. */
export const brokerRegistrationChangeRecord: StoredSchema = defineRecord({
  origin: 'metadata',
  name: 'BrokerRegistrationChangeRecord',
  type: 17,
  versions: '0-3',
  flexible: '0+',
  fields: {
    brokerId: int32({ about: 'Node id of the broker.' }),
    brokerEpoch: int64({ about: 'Broker epoch of the registration to change.' }),
    fenced: int8({ about: '-1 unfences the broker, 1 fences it, 0 means no change.', tag: 0 }),
    inControlledShutdown: int8({
      about: '1 if the broker entered controlled shutdown, 0 means no change.',
      since: 1,
      tag: 1,
    }),
    logDirs: array('uuid', {
      about: "Ids of the broker's online log directories; empty when unchanged.",
      since: 2,
      tag: 2,
    }),
    cordonedLogDirs: array('uuid', {
      about:
        "Ids of the broker's cordoned log directories, which get no new replicas; null when unchanged (KIP-1066).",
      since: 3,
      nullable: '3+',
      tag: 3,
      default: null,
    }),
  },
})
