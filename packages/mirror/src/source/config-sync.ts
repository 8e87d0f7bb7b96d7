import type { ConfigChange } from '@samsa/client'
import { failureOf, isMissingTopic, isUnauthorized, type Sides, splitRequests } from './sides.ts'

/** About as many configs as a topic has. */
const TOPIC_CONFIGS_COUNT = 40

/** Changes the configs of remote topics that differ from the source's. Resolves with the problems of single topics. */
export async function syncConfigs(sides: Sides, topics: readonly string[]): Promise<string[]> {
  const { flow, logger, target } = sides
  const problems: string[] = []
  for (const request of splitRequests(topics, () => TOPIC_CONFIGS_COUNT)) {
    const changes = await findChanges(sides, request, problems)
    const outcomes = changes.length === 0 ? [] : await target.alterConfigs(changes)
    for (const [index, { name }] of changes.entries()) {
      const where = `the configs of ${name} on ${flow.target.alias}`
      const failure = failureOf(outcomes[index]!)
      if (failure === undefined) logger.log('info', `updated ${where}`)
      else if (!isMissingTopic(failure)) {
        const advice = isUnauthorized(failure)
          ? "Allow the mirror's user to AlterConfigs, or set sync.topic.configs.enabled=false."
          : 'Add that config to config.properties.exclude.'
        problems.push(`cannot update ${where}: ${failure.message} ${advice}`)
      }
    }
  }
  return problems
}

async function findChanges(
  { flow, rules, source, target }: Sides,
  topics: readonly string[],
  problems: string[],
): Promise<ConfigChange[]> {
  const remotes = topics.map((topic) => flow.policy.remoteTopic(topic))
  const [upstream, downstream] = await Promise.all([
    source.describeConfigs(topics.map((name) => ({ type: 'topic', name }))),
    target.describeConfigs(remotes.map((name) => ({ type: 'topic', name }))),
  ])
  return topics.flatMap((topic, index) => {
    const [wanted, current] = [upstream[index]!, downstream[index]!]
    const failure = failureOf(wanted)
    if (failure !== undefined && !isMissingTopic(failure))
      problems.push(
        `cannot read the configs of ${topic} on ${flow.source.alias}: ${failure.message} Allow the mirror's user to DescribeConfigs, or set sync.topic.configs.enabled=false.`,
      )
    if (!wanted.ok) return []
    const { remove, set } = rules.compareConfigs(
      wanted.value,
      current.ok ? current.value : undefined,
    )
    if (remove.length + Object.keys(set).length === 0) return []
    return [{ type: 'topic', name: remotes[index]!, set, remove }]
  })
}
