import { spawnSync } from 'node:child_process'
import { readFile, writeFile } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { fastStartOptions, installKafka, type KafkaRelease } from '../peers/kafka.ts'

/** Each line has a tool, perhaps a subcommand, and its flags. The CLI's own tests compare Samsa's tools with it. */
const recording = new URL('kafka-tools/recorded/flags.txt', import.meta.url)

/** Each call needs its own JVM, because argparse4j exits after printing the help. */
function listFlags(kafka: KafkaRelease, tool: string, subcommand: readonly string[]): string[] {
  const main = kafka.mainClassOf(tool)!
  const [file, args] = kafka.java([...fastStartOptions, main, ...subcommand, '--help'])
  const { stdout, stderr } = spawnSync(file, args, { encoding: 'utf8' })
  // A flag starts a line of the help, or follows another spelling of the same flag.
  const entries = `${stdout}\n${stderr}`.match(
    /^ {0,2}(-{1,2}[a-z][\w.-]*( [A-Z_[\].-]+)*(, )?)+/gim,
  )
  return [...new Set(entries?.flatMap((entry) => entry.match(/(?<=^|\s)--?[a-z][\w.-]*/gi) ?? []))]
}

test("the recording lists the flags in the help of Apache Kafka's tools", async () => {
  const kafka = await installKafka()
  const recorded = await readFile(recording, 'utf8')
  const lines = recorded
    .trimEnd()
    .split('\n')
    .map((line) => {
      const [tool = '', ...subcommand] = line.split(' ').filter((word) => !word.startsWith('-'))
      return `${[tool, ...subcommand, ...listFlags(kafka, tool, subcommand)].join(' ')}\n`
    })
  if (process.env['UPDATE_GOLDEN'] === '1') await writeFile(recording, lines.join(''))
  expect(lines.join('')).toBe(await readFile(recording, 'utf8'))
})
