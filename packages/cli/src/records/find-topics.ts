import { nearestName } from '@samsa/base'
import type { Admin, TopicDescription } from '@samsa/client'
import { CommandError } from '../frame/command-error.ts'
import type { Terminal } from '../frame/terminal.ts'
import type { StopSignal } from './stop-signal.ts'

const UNKNOWN_TOPIC_OR_PARTITION = 3
const WAIT_MS = 500

/** The error message for an unknown topic, with the closest existing name as a hint. */
export async function missingTopicText(admin: Admin, name: string): Promise<string> {
  const known = (await admin.listTopics()).map((topic) => topic.name)
  const near = nearestName(name, known)
  return `topic ${name} does not exist${near === undefined ? '.' : `; did you mean ${near}?`}`
}

/**
 * Describes the named topics. With `isWaiting`, waits for missing topics to be created, and returns undefined if
 * the command is stopped first.
 */
export async function findTopics(
  admin: Admin,
  names: readonly string[],
  isWaiting: boolean,
  terminal: Terminal,
  stop: StopSignal,
): Promise<readonly TopicDescription[] | undefined> {
  const reported = new Set<string>()
  for (;;) {
    const topics: TopicDescription[] = []
    for (const [name, outcome] of await admin.describeTopics(names)) {
      if (outcome.ok) topics.push(outcome.value)
      else if (outcome.failure.errorCode !== UNKNOWN_TOPIC_OR_PARTITION) throw outcome.failure
      else if (!isWaiting) throw new CommandError(await missingTopicText(admin, name))
      else if (!reported.has(name)) {
        reported.add(name)
        terminal.printMessage(
          `samsa consume: ${await missingTopicText(admin, name)} Waiting for it.`,
        )
      }
    }
    if (topics.length === names.length) return topics
    await stop.race(new Promise((resolve) => setTimeout(resolve, WAIT_MS)))
    if (stop.reason !== undefined) return undefined
  }
}
