import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { fencesOf } from '../support/documents/fences.ts'
import { PageShell } from '../support/documents/page-shell.ts'

const page = new URL('../../docs/mirroring.md', import.meta.url)
const lines = readFileSync(page, 'utf8').split('\n')
const blocks = fencesOf(page)
  .filter(({ language }) => language === 'sh')
  .map(({ line, text }) => ({
    section: lines.slice(0, line).findLast((each) => each.startsWith('## ')),
    text,
  }))

/** Runs a section's commands, and returns the output of each block. */
async function runSection(title: string): Promise<string[]> {
  const texts = blocks
    .filter(({ section }) => section?.startsWith(`## ${title}`))
    .map(({ text }) => text)
  await using shell = await PageShell.open(texts.join(''))
  // The shell replaces a port only after a host name.
  const portOf = (port: string): string => shell.withActualPorts(`localhost:${port}`).split(':')[1]!
  const printed: string[] = []
  for (const text of texts)
    printed.push((await shell.type(text.replaceAll(/(?<=--port )\d+/g, portOf))).stdout)
  return printed
}

const recordsIn = (printed: readonly string[]): string[] =>
  printed.flatMap((text) => text.match(/^[a-z]+$/gm) ?? [])

test('every section of docs/mirroring.md with commands is run', () => {
  expect([...new Set(blocks.map(({ section }) => section))]).toEqual([
    '## Try it',
    '## Runbook: failover and failback',
  ])
})

test('a mirror without a file lets a group continue on the target', async () => {
  const printed = await runSection('Try it')
  expect(recordsIn(printed)).toEqual(['tea', 'cake'])
  expect(printed[1]).toMatch(/^orders +orders +1 +0 +0 .*\n\nGROUP.*\nbilling +ready/m)
})

test('through failover and failback, the group gets each record once', async () => {
  const printed = await runSection('Runbook')
  expect(recordsIn(printed)).toEqual(['one', 'two', 'three', 'four', 'five', 'six'])
  expect(printed[2]).toMatch(
    /The source is unreachable.*^billing +A\.orders +0 +1 +1 +unchanged$/ms,
  )
})
