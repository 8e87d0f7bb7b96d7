import { Admin, type ClusterOptions, type Outcome } from '@samsa/client'

type CallResults = readonly (readonly [call: string, answer: unknown])[]

/** Returns an admin call's result or, if it failed, the error code and the broker's error message. */
function summarize(outcome: Outcome<unknown>): unknown {
  if (outcome.ok) return outcome.value
  const { errorCode, message } = outcome.failure
  return { errorCode, message }
}

function summarizeEach(outcomes: ReadonlyMap<unknown, Outcome<unknown>>): unknown {
  return [...outcomes].map(([name, outcome]) => [name, summarize(outcome)])
}

/**
 * Calls Samsa's admin client with a mix of valid and invalid items and returns the results. Deletes what it
 * creates. Requires topic `t` and group `readers`, which reads it.
 */
export async function callAdmin(options: ClusterOptions): Promise<CallResults> {
  const admin = new Admin(options)
  const reset = { topic: 't', partition: 0, to: 'latest' } as const
  try {
    return [
      ['createTopics', summarizeEach(await admin.createTopics([{ name: 't' }, { name: 'a/b' }]))],
      ['createTopic', (await admin.createTopic({ name: 'own', partitions: 2 })).partitions.length],
      [
        'createPartitions',
        summarizeEach(
          await admin.createPartitions([
            { name: 'own', partitions: 3 },
            { name: 't', partitions: 1 },
            { name: 'missing', partitions: 2 },
          ]),
        ),
      ],
      ['listTopics', (await admin.listTopics()).map(({ name, isInternal }) => [name, isInternal])],
      [
        'listOffsets',
        (
          await admin.listOffsets([
            { topic: 't', partition: 0, at: 'latest' },
            { topic: 't', partition: 0, at: 'earliest' },
            { topic: 't', partition: 7, at: 'latest' },
          ])
        ).map((outcome) => (outcome.ok ? outcome.value.offset : outcome.failure.errorCode)),
      ],
      [
        'alterConfigs',
        (
          await admin.alterConfigs([
            { type: 'topic', name: 'own', set: { 'retention.ms': '1000' } },
            { type: 'topic', name: 'own', set: { 'retention.ms': 'x' } },
            { type: 'topic', name: 'missing', remove: ['retention.ms'] },
          ])
        ).map(summarize),
      ],
      [
        'describeConfigs',
        (await admin.describeConfigs([{ type: 'topic', name: 'own', keys: ['retention.ms'] }])).map(
          summarize,
        ),
      ],
      ['listGroups', await admin.listGroups()],
      ['describeGroups', [...(await admin.describeGroups(['missing'])).values()].map(summarize)],
      ['groupLag', summarizeEach(await admin.groupLag(['kept', 'missing']))],
      ['resetGroupOffsets', (await admin.resetGroupOffsets('own', [reset])).map(summarize)],
      [
        'alterGroupOffsets',
        (await admin.alterGroupOffsets('readers', [{ ...reset, offset: 0 }])).map(summarize),
      ],
      [
        'deleteGroupOffsets',
        (await admin.deleteGroupOffsets('readers', [{ topic: 't', partition: 0 }])).map(summarize),
      ],
      ['deleteGroups', summarizeEach(await admin.deleteGroups(['own', 'readers', 'missing']))],
      ['deleteTopics', summarizeEach(await admin.deleteTopics(['own', 'missing']))],
    ]
  } finally {
    admin.close()
  }
}
