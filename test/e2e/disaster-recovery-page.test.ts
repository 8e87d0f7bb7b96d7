import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { fencesOf } from '../support/documents/fences.ts'
import { PageShell } from '../support/documents/page-shell.ts'

const page = new URL('../../docs/operations/disaster-recovery.md', import.meta.url)
const SETUP = 'A cluster to practise on'

/** One run of a `##` section's commands, in a shell and on a practice cluster of its own. */
interface Scenario {
  readonly section: string
  readonly quorum: 'dynamic' | 'static'
  /** Of what the section's commands print. */
  readonly prints: RegExp
}

const scenarios: readonly Scenario[] = [
  { section: 'Changed addresses', quorum: 'dynamic', prints: /^first$/m },
  { section: 'The controller majority is lost', quorum: 'dynamic', prints: /^first$/m },
  { section: 'The controller majority is lost', quorum: 'static', prints: /^first$/m },
]

const lines = readFileSync(page, 'utf8').split('\n')
const blocks = fencesOf(page)
  .filter(({ language }) => language === 'sh')
  .map(({ line, text }) => {
    const heading = lines.slice(0, line).findLast((each) => each.startsWith('## '))
    return { section: heading?.slice(3), text }
  })
const blocksOf = (section: string): string[] =>
  blocks.filter((block) => block.section === section).map(({ text }) => text)

test('every section of docs/operations/disaster-recovery.md that has commands is run', () => {
  expect(new Set(blocks.map(({ section }) => section))).toEqual(
    new Set([SETUP, ...scenarios.map(({ section }) => section)]),
  )
})

test.concurrent.for(scenarios)(
  'the commands of $section recover a cluster with $quorum voters',
  async ({ prints, quorum, section }, { expect }) => {
    await using shell = await PageShell.open([...blocksOf(SETUP), ...blocksOf(section)].join(''))
    await shell.type(`quorum=${quorum}\n${blocksOf(SETUP).join('')}`)
    let printed = ''
    for (const block of blocksOf(section)) printed += (await shell.type(block)).stdout
    expect(printed).toMatch(prints)
  },
)
