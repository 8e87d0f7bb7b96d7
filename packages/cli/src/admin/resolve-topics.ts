import { nearestName } from '@samsa/base'
import type { Admin, TopicDescription } from '@samsa/client'
import { flag, type Option, type Word, words } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'
import { type Failures, formatFailure } from './failures.ts'

export const topicWords: Word<readonly string[]> = words('TOPIC', 'topic names', {
  option: { name: 'topic', short: 't' },
  completes: 'topic',
})

export const regexOption: Option<boolean> = flag({
  short: 'r',
  about: 'treat TOPIC as a regular expression that matches whole names, such as "test-.*"',
})

const UNKNOWN_TOPIC_OR_PARTITION = 3

/**
 * Resolves topic names or patterns to topics. A topic that does not exist is recorded as a failure, and the others
 * are still returned.
 */
export async function resolveTopics(
  admin: Admin,
  names: readonly string[],
  isRegex: boolean,
  failures: Failures,
): Promise<readonly TopicDescription[]> {
  if (isRegex) {
    const patterns = names.map(parseTopicPattern)
    const topics = (await admin.listTopics()).filter(({ name }) =>
      patterns.some((pattern) => pattern.test(name)),
    )
    if (topics.length === 0) failures.add(`no topic matches ${names.join(' or ')}`)
    return topics
  }
  const topics: TopicDescription[] = []
  let known: readonly string[] | undefined
  for (const [name, outcome] of await admin.describeTopics(names)) {
    if (outcome.ok) {
      topics.push(outcome.value)
      continue
    }
    if (outcome.failure.errorCode !== UNKNOWN_TOPIC_OR_PARTITION) {
      failures.add(formatFailure(`cannot describe topic ${name}`, outcome.failure))
      continue
    }
    known ??= (await admin.listTopics()).map((topic) => topic.name)
    const near = nearestName(name, known)
    const hint =
      near === undefined ? 'run "samsa topic list" to see all topics' : `did you mean ${near}?`
    failures.add(`topic ${name} does not exist (UNKNOWN_TOPIC_OR_PARTITION): ${hint}`)
  }
  return topics
}

export function parseTopicPattern(text: string): RegExp {
  try {
    return new RegExp(`^(?:${text})$`, 'u')
  } catch {
    throw new UsageError(`"${text}" is not a valid regular expression.`)
  }
}
