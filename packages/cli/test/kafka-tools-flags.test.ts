/** Scripts for Apache Kafka's tools must work unchanged, unless a flag names a Java class or its metrics. */
import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { loadTool } from '../src/find-command.ts'
import { formatJavaDate } from '../src/kafka-tools/java-date.ts'
import { namesBySpelling } from '../src/kafka-tools/tool-args.ts'
import { tools } from '../src/tools.table.ts'

const recording = new URL('../../../test/compat/kafka-tools/recorded/flags.txt', import.meta.url)
const recorded = readFileSync(recording, 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => line.split(' '))
// The flags of these two are in shell scripts, which are not among Apache Kafka's Maven artifacts.
recorded.push(['kafka-server-start', '-daemon', '--override'])
recorded.push(['kafka-server-stop', '--node-id', '--process-role'])

test.for(tools)('$name rejects only flags for a Java class or its metrics', async (entry) => {
  const tool = await loadTool(entry)
  const lines = recorded.filter(([name]) => name === entry.name)
  expect(lines).toHaveLength(1 + Object.keys(tool.subcommands ?? {}).length)
  const failing = lines.flatMap(([, ...words]) => {
    const subcommand = tool.subcommands?.[words[0]!]
    if (subcommand?.unsupported !== undefined) return [words[0]!]
    const { options } = subcommand ?? tool
    const names = namesBySpelling(options)
    return words.slice(subcommand === undefined ? 0 : 1).filter((flag) => {
      const option = options[names.get(flag.replace(/^--?/, '')) ?? '']
      if (option === undefined) return !['-h', '--help', '--version'].includes(flag)
      return option.unsupported !== undefined && !/-class$|^--print-metrics$/.test(flag)
    })
  })
  expect(failing).toEqual([])
})

const ALL_LETTERS = `G y yy Y YY M MM MMM MMMM L w W D d F E EEEE u a H k K h m s S SSS z Z X XX ${'X'.repeat(3)}`

// The expected texts are those of Java's SimpleDateFormat.
test.for([
  [
    'UTC',
    1_798_761_600_007,
    'AD 2027 27 2027 27 1 01 Jan January 1 1 1 1 1 1 Fri Friday 5 AM 0 24 0 12 0 0 7 007 UTC +0000 Z Z Z',
  ],
  [
    'UTC',
    1_798_329_600_000,
    'AD 2026 26 2027 27 12 12 Dec December 12 1 5 361 27 4 Sun Sunday 7 AM 0 24 0 12 0 0 0 000 UTC +0000 Z Z Z',
  ],
  [
    'America/New_York',
    1_798_761_600_007,
    'AD 2026 26 2027 27 12 12 Dec December 12 1 5 365 31 5 Thu Thursday 4 PM 19 19 7 7 0 0 7 007 EST -0500 -05 -0500 -05:00',
  ],
  [
    'America/New_York',
    1_782_995_400_000,
    'AD 2026 26 2026 26 7 07 Jul July 7 27 1 183 2 1 Thu Thursday 4 AM 8 8 8 8 30 0 0 000 EDT -0400 -04 -0400 -04:00',
  ],
  [
    'America/New_York',
    1_798_329_600_000,
    'AD 2026 26 2026 26 12 12 Dec December 12 52 4 360 26 4 Sat Saturday 6 PM 19 19 7 7 0 0 0 000 EST -0500 -05 -0500 -05:00',
  ],
] as const)('--date-format has all the letters of Java in %s at %i', ([zone, atMs, expected]) => {
  vi.stubEnv('TZ', zone)
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(formatJavaDate(ALL_LETTERS, atMs)).toBe(expected)
})
