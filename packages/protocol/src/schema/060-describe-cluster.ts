import { defineApi, bool, int16, int32, int8, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Describes the brokers or the controllers of the cluster (KIP-700, KIP-919). */
export const describeCluster: ApiSchema = defineApi({
  key: 60,
  name: 'DescribeCluster',
  versions: '0-2',
  flexible: '0+',
  listeners: ['broker', 'controller'],
  request: {
    includeClusterAuthorizedOperations: bool({
      about: "Whether to return the principal's authorized operations on the cluster.",
    }),
    endpointType: int8({ about: '1 brokers, 2 controllers.', since: 1, default: 1 }),
    includeFencedBrokers: bool({
      about: 'Whether to include fenced brokers (KIP-1073).',
      since: 2,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({
      about: 'MISMATCHED_ENDPOINT_TYPE if controllers are requested from a broker, or the reverse.',
    }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      nullable: '0+',
      default: null,
    }),
    endpointType: int8({ about: '1 brokers, 2 controllers.', since: 1, default: 1 }),
    clusterId: string({ about: 'Id of the cluster.' }),
    controllerId: int32({
      about:
        'The active controller, or a broker that forwards requests to it; -1 when there is none.',
      default: -1,
    }),
    brokers: structs(
      { about: 'The nodes.' },
      {
        brokerId: int32({ about: 'Node id.' }),
        host: string({ about: 'Host to connect to.' }),
        port: int32({ about: 'Port to connect to.' }),
        rack: string({
          about: 'Rack of the node; null when unknown.',
          nullable: '0+',
          default: null,
        }),
        isFenced: bool({ about: 'Whether the broker is fenced.', since: 2 }),
      },
    ),
    clusterAuthorizedOperations: int32({
      about:
        'Authorized operations as a bit field indexed by ACL operation code; the minimum int32 if not requested.',
      default: -2147483648,
    }),
  },
})
