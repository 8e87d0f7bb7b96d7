import { existsSync, readFileSync, writeFileSync } from 'node:fs'

const file = new URL('apache-answers.txt', import.meta.url)

/** Reads the responses recorded from Apache Kafka 4.4.0, by API, in the line format of `buildTranscript`. */
export function readRecordedTranscripts(): ReadonlyMap<string, readonly string[]> {
  const transcripts = new Map<string, string[]>()
  const text = existsSync(file) ? readFileSync(file, 'utf8') : ''
  let transcript: string[] = []
  for (const line of text.split('\n').slice(0, -1)) {
    if (!line.startsWith(' ')) {
      const [api = ''] = line.split(' ')
      transcript = transcripts.get(api) ?? []
      transcripts.set(api, transcript)
    }
    transcript.push(line)
  }
  return transcripts
}

export function writeRecordedTranscripts(
  transcripts: ReadonlyMap<string, readonly string[]>,
): void {
  writeFileSync(file, [...transcripts.values()].map((lines) => `${lines.join('\n')}\n`).join(''))
}
