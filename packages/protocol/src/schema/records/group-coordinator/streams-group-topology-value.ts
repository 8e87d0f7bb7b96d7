import { defineRecord, array, int16, int32, shape, string, structs } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

const topicConfig = shape('TopicConfig', {
  key: string({ about: 'Name of the config key.' }),
  value: string({ about: 'Value of the setting.' }),
})

const topicInfo = shape('TopicInfo', {
  name: string({ about: 'Name of the topic.' }),
  partitions: int32({
    about: 'Number of partitions of the topic; 0 if it is derived from other topics.',
  }),
  replicationFactor: int16({
    about: "Replication factor of the topic; 0 for the cluster's default.",
  }),
  topicConfigs: structs({ about: 'Configuration of the topic.' }, topicConfig),
})

/** The topology of a streams group. */
export const streamsGroupTopologyValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'StreamsGroupTopologyValue',
  type: 23,
  versions: '0',
  flexible: '0+',
  fields: {
    epoch: int32({ about: 'Version of the topology.' }),
    subtopologies: structs(
      { about: 'The subtopologies, which run independently.' },
      {
        subtopologyId: string({ about: 'Id of the subtopology.' }),
        sourceTopics: array('string', { about: 'Subscribed topics.' }),
        sourceTopicRegex: array('string', {
          about: "Regular expressions for the subtopology's source topics.",
        }),
        stateChangelogTopics: structs(
          { about: "Changelog topics of the subtopology's state stores." },
          topicInfo,
        ),
        repartitionSinkTopics: array('string', {
          about: 'Repartition topics that the subtopology writes to.',
        }),
        repartitionSourceTopics: structs(
          { about: 'Repartition topics that the subtopology reads from.' },
          topicInfo,
        ),
        copartitionGroups: structs(
          { about: 'Topics that must have the same number of partitions.' },
          {
            sourceTopics: array('int16', {
              about: "Indexes into the subtopology's topic list of the same name.",
            }),
            sourceTopicRegex: array('int16', {
              about: "Indexes into the subtopology's list of regular expressions.",
            }),
            repartitionSourceTopics: array('int16', {
              about: "Indexes into the subtopology's topic list of the same name.",
            }),
          },
        ),
      },
    ),
  },
})
