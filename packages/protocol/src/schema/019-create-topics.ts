import { defineApi, array, bool, int16, int32, int8, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Creates topics. */
export const createTopics: ApiSchema = defineApi({
  key: 19,
  name: 'CreateTopics',
  versions: '2-7',
  flexible: '5+',
  listeners: ['broker', 'controller'],
  request: {
    topics: structs(
      { about: 'Topics to create.' },
      {
        name: string({ about: 'Name of the topic.' }),
        numPartitions: int32({
          about: 'Number of partitions; -1 for the cluster default or with a manual assignment.',
        }),
        replicationFactor: int16({
          about: 'Replication factor; -1 for the cluster default or with a manual assignment.',
        }),
        assignments: structs(
          { about: 'Manual replica assignment; if empty, the controller places the replicas.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            brokerIds: array('int32', {
              about: 'Brokers that get a replica, the preferred leader first.',
            }),
          },
        ),
        configs: structs(
          { about: 'Configuration that differs from the defaults.' },
          {
            name: string({ about: 'Name of the config key.' }),
            value: string({ about: 'The config value; null when unset.', nullable: '0+' }),
          },
        ),
      },
    ),
    timeoutMs: int32({ about: 'How long to wait until the topics are created.', default: 60000 }),
    validateOnly: bool({ about: 'If true, validate the request without applying it.' }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      ignorable: true,
    }),
    topics: structs(
      { about: 'Results by topic.' },
      {
        name: string({ about: 'Name of the topic.' }),
        topicId: uuid({ about: 'Id of the topic.', since: 7, ignorable: true }),
        errorCode: int16({ about: 'Error code for the topic.' }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '0+',
          ignorable: true,
        }),
        topicConfigErrorCode: int16({
          about: 'Why the configuration was not returned, usually TOPIC_AUTHORIZATION_FAILED.',
          since: 5,
          tag: 0,
          ignorable: true,
        }),
        numPartitions: int32({
          about: 'Number of partitions of the topic; -1 if not returned.',
          since: 5,
          default: -1,
          ignorable: true,
        }),
        replicationFactor: int16({
          about: 'Replication factor of the topic; -1 if not returned.',
          since: 5,
          default: -1,
          ignorable: true,
        }),
        configs: structs(
          {
            about: 'Configuration of the topic; null if not returned.',
            since: 5,
            nullable: '5+',
            ignorable: true,
          },
          {
            name: string({ about: 'Name of the config key.' }),
            value: string({ about: 'The config value; null when unset.', nullable: '5+' }),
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
          },
        ),
      },
    ),
  },
})
