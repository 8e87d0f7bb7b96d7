import { defineApi, array, bool, int16, int32, int8, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Describes the configuration of topics, brokers and groups, including the source of each value. */
export const describeConfigs: ApiSchema = defineApi({
  key: 32,
  name: 'DescribeConfigs',
  versions: '1-4',
  flexible: '4+',
  listeners: ['broker', 'controller'],
  request: {
    resources: structs(
      { about: 'Resources to describe.' },
      {
        resourceType: int8({ about: 'Code of the resource type.' }),
        resourceName: string({ about: 'Name of the resource: a topic, a node id, a group.' }),
        configurationKeys: array('string', {
          about: 'Config keys to return; null for all.',
          nullable: '0+',
        }),
      },
    ),
    includeSynonyms: bool({
      about: 'Whether to return synonyms, including values that are overridden.',
    }),
    includeDocumentation: bool({
      about: 'Whether to return the documentation of each key.',
      since: 3,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    results: structs(
      { about: 'Configuration by resource.' },
      {
        errorCode: int16({ about: 'Error code for this entry.' }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '0+',
        }),
        resourceType: int8({ about: 'Code of the resource type.' }),
        resourceName: string({ about: 'Name of the resource: a topic, a node id, a group.' }),
        configs: structs(
          { about: 'Keys with their values.' },
          {
            name: string({ about: 'Name of the config key.' }),
            value: string({
              about: 'The value in effect; null when sensitive or unset.',
              nullable: '0+',
            }),
            readOnly: bool({
              about: 'Whether the config cannot be changed while the broker runs.',
            }),
            configSource: int8({
              about:
                'Where the value comes from: 1 topic, 2 broker, 3 cluster-wide default, 4 file, 5 default, 6 logger, 7 client metrics, 8 group.',
              default: -1,
              ignorable: true,
            }),
            isSensitive: bool({
              about: 'Whether the config is a secret, whose value is not returned.',
            }),
            synonyms: structs(
              {
                about:
                  'The same setting at every level that sets it, the one in effect first (KIP-226).',
                ignorable: true,
              },
              {
                name: string({ about: "Name of the synonym's config key." }),
                value: string({
                  about: 'Value of the synonym; null when sensitive or unset.',
                  nullable: '0+',
                }),
                source: int8({
                  about: 'Source of the synonym, with the same codes as configSource.',
                }),
              },
            ),
            configType: int8({
              about:
                "Code of the value's type: 1 boolean, 2 string, 3 int, 4 short, 5 long, 6 double, 7 list, 8 class, 9 password.",
              since: 3,
              ignorable: true,
            }),
            documentation: string({
              about: 'Documentation of the key; null if not requested.',
              since: 3,
              nullable: '0+',
              ignorable: true,
            }),
          },
        ),
      },
    ),
  },
})
