import { existsSync, readFileSync, writeFileSync } from 'node:fs'

const file = new URL('apache-answers.txt', import.meta.url)

/** Reads the responses recorded from Apache Kafka 4.3.1, by API, in the line format of `buildTranscript`. */
export function recordedStories(): ReadonlyMap<string, readonly string[]> {
  const stories = new Map<string, string[]>()
  const text = existsSync(file) ? readFileSync(file, 'utf8') : ''
  let story: string[] = []
  for (const line of text.split('\n').slice(0, -1)) {
    if (!line.startsWith(' ')) {
      const [api = ''] = line.split(' ')
      story = stories.get(api) ?? []
      stories.set(api, story)
    }
    story.push(line)
  }
  return stories
}

export function recordStories(stories: ReadonlyMap<string, readonly string[]>): void {
  writeFileSync(file, [...stories.values()].map((lines) => `${lines.join('\n')}\n`).join(''))
}
