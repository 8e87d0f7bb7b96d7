import { defineApi, array, bool, int16, int32, int64 } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/**
 * Periodic heartbeat from a broker to the controller. The response says whether the broker is fenced or may shut
 * down.
 */
export const brokerHeartbeat: ApiSchema = defineApi({
  key: 63,
  name: 'BrokerHeartbeat',
  versions: '0-2',
  flexible: '0+',
  listeners: ['controller'],
  request: {
    brokerId: int32({ about: 'Node id of the broker.' }),
    brokerEpoch: int64({
      about: "Broker epoch of the broker's current registration.",
      default: -1,
    }),
    currentMetadataOffset: int64({
      about: 'Highest metadata log offset that the broker has applied.',
    }),
    wantFence: bool({
      about: 'Whether the broker wants to be fenced, for example during startup.',
    }),
    wantShutDown: bool({
      about:
        'Whether the broker requests a controlled shutdown, which first moves its leaderships.',
    }),
    offlineLogDirs: array('uuid', {
      about: "Ids of the broker's failed log directories.",
      since: 1,
      tag: 0,
    }),
    cordonedLogDirs: array('uuid', {
      about:
        "Ids of the broker's cordoned log directories, which get no new replicas; null when unchanged (KIP-1066).",
      since: 2,
      nullable: '2+',
      tag: 1,
      default: null,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'NONE when the request succeeded.' }),
    isCaughtUp: bool({ about: 'Whether the broker has caught up with the metadata log.' }),
    isFenced: bool({ about: 'Whether the broker is fenced.', default: true }),
    shouldShutDown: bool({ about: 'Whether the broker may shut down now.' }),
  },
})
