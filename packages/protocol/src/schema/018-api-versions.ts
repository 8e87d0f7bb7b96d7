import { defineApi, bool, int16, int32, int64, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/**
 * Returns the APIs and versions that the node supports. The node responds even if it does not support the version
 * of this request.
 */
export const apiVersions: ApiSchema = defineApi({
  key: 18,
  name: 'ApiVersions',
  versions: '0-5',
  flexible: '3+',
  responseHeaderPlain: true,
  listeners: ['broker', 'controller'],
  request: {
    clientSoftwareName: string({
      about: 'Name of the client library; only letters, digits, dots and dashes (KIP-511).',
      since: 3,
      ignorable: true,
    }),
    clientSoftwareVersion: string({
      about: 'Version of the client library; only letters, digits, dots and dashes.',
      since: 3,
      ignorable: true,
    }),
    clusterId: string({
      about: 'Id of the cluster that the client means to reach; null when unknown (KIP-1242).',
      since: 5,
      nullable: '5+',
      default: null,
      ignorable: true,
    }),
    nodeId: int32({
      about:
        'Id of the node that the client means to reach; -1 when unknown. Set together with clusterId.',
      since: 5,
      default: -1,
      ignorable: true,
    }),
  },
  response: {
    errorCode: int16({
      about:
        'UNSUPPORTED_VERSION (the response is then in version 0), INVALID_REQUEST for an invalid software name or only one id, or REBOOTSTRAP_REQUIRED if the ids are those of another broker.',
    }),
    apiKeys: structs(
      { about: 'Every API that this listener serves.' },
      {
        apiKey: int16({ about: 'Key of the API.' }),
        minVersion: int16({ about: 'Oldest version served.' }),
        maxVersion: int16({ about: 'Newest version served.' }),
      },
    ),
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      since: 1,
      ignorable: true,
    }),
    supportedFeatures: structs(
      {
        about: 'Feature levels that this build supports (KIP-584).',
        since: 3,
        tag: 0,
        ignorable: true,
      },
      {
        name: string({ about: 'Name of the feature, such as metadata.version.' }),
        minVersion: int16({ about: 'Lowest supported feature level.' }),
        maxVersion: int16({ about: 'Highest supported feature level.' }),
      },
    ),
    finalizedFeaturesEpoch: int64({
      about: 'Metadata offset that the finalized levels are from; -1 when unknown.',
      since: 3,
      tag: 1,
      default: -1,
      ignorable: true,
    }),
    finalizedFeatures: structs(
      { about: 'Feature levels that the cluster runs at.', since: 3, tag: 2, ignorable: true },
      {
        name: string({ about: 'Name of the feature.' }),
        maxVersionLevel: int16({ about: 'Finalized level of the feature.' }),
        minVersionLevel: int16({
          about: 'Same as maxVersionLevel; finalized levels are no longer ranges.',
        }),
      },
    ),
    zkMigrationReady: bool({
      about: 'Left over from ZooKeeper migration; never set in Kafka 4.',
      since: 3,
      tag: 3,
      ignorable: true,
    }),
  },
})
