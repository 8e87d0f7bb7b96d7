import { defineApi, bool, int16, int32, int8, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Raises or lowers feature levels of the cluster (KIP-584). */
export const updateFeatures: ApiSchema = defineApi({
  key: 57,
  name: 'UpdateFeatures',
  versions: '0-2',
  flexible: '0+',
  listeners: ['broker', 'controller'],
  request: {
    timeoutMs: int32({ about: 'How long to wait for the change.', default: 60000 }),
    featureUpdates: structs(
      { about: 'Features to change.' },
      {
        feature: string({ about: 'Name of the feature, such as metadata.version.' }),
        maxVersionLevel: int16({ about: 'New level; below 1 switches the feature off.' }),
        allowDowngrade: bool({ about: 'Whether the feature level may be lowered.', until: 0 }),
        upgradeType: int8({
          about:
            '1 upgrade only, 2 safe (lossless) downgrade, 3 unsafe downgrade that may lose metadata.',
          since: 1,
          default: 1,
        }),
      },
    ),
    validateOnly: bool({ about: 'If true, validate the request without applying it.', since: 1 }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({
      about: 'Error code for the whole request; the features are updated atomically.',
    }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      nullable: '0+',
    }),
    results: structs(
      { about: 'Results by feature.', until: 1, ignorable: true },
      {
        feature: string({ about: 'Name of the feature.' }),
        errorCode: int16({ about: 'Error code for this entry.' }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '0+',
        }),
      },
    ),
  },
})
