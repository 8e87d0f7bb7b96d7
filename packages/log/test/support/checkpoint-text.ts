import { readFileSync } from 'node:fs'

/** Reads an offset checkpoint as Apache Kafka would have written it: without the entry that holds the checksum. */
export function checkpointText(path: string): string {
  const text = readFileSync(path, 'utf8')
  const rest = text.replace(/^@checksum 0 \d+\n/m, '')
  return rest === text ? text : rest.replace(/\n(\d+)/, (_, count) => `\n${Number(count) - 1}`)
}
