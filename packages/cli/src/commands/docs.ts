import {
  explainError,
  findPage,
  findSection,
  formatForTerminal,
  type Hit,
  type Manual,
  searchManual,
  type TerminalStyle,
} from '@samsa/manual'
import { loadManual } from '@samsa/manual/load'
import { CommandError } from '../frame/command-error.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { wrapText } from '../frame/help.ts'
import { flag, optionalWords } from '../frame/option.ts'
import type { Terminal } from '../frame/terminal.ts'

const COLUMNS_MAX = 100
const EXCERPT_LINES_MAX = 2
const QUERY_LENGTH_MAX = 1000

export const docsCommand: Command = command({
  words: {
    query: optionalWords(
      'WORDS',
      'a page, PAGE#HEADING, an error code, or words to search for; without any, lists the pages',
    ),
  },
  options: {
    search: flag({ short: 's', about: 'search, even if the word is a page or an error code' }),
  },
  examples: [
    { line: 'samsa docs quickstart' },
    { line: 'samsa docs replace a disk' },
    { line: 'samsa docs --search -- --throttle' },
    { line: 'samsa docs NOT_ENOUGH_REPLICAS' },
  ],

  async run({ words, options, terminal }) {
    const manual = loadManual()
    const style = chooseStyle(terminal)
    const query = words.query.join(' ').trim().slice(0, QUERY_LENGTH_MAX)
    const exact = (): string | undefined =>
      options.search
        ? undefined
        : (formatPage(manual, query, style) ?? formatError(manual, query, style))
    await terminal.print(
      query === ''
        ? formatContents(manual, style)
        : (exact() ?? formatSearch(manual, query, style)),
    )
    return ExitCode.done
  },
})

function chooseStyle({ columns, environment }: Terminal): TerminalStyle {
  const isPlain =
    columns === undefined || Boolean(environment['NO_COLOR']) || environment['TERM'] === 'dumb'
  return {
    columns: Math.min(columns || COLUMNS_MAX, COLUMNS_MAX),
    wrap: wrapText,
    bold: (text) => (isPlain ? text : `\u001B[1m${text}\u001B[22m`),
  }
}

function formatContents({ pages }: Manual, { columns, bold }: TerminalStyle): string {
  const indent = 4 + Math.max(...pages.map(({ name }) => name.length))
  const parts = [...Map.groupBy(pages, ({ part }) => part)].map(([part, ofPart]) => {
    const lines = ofPart.map(({ name, title, summary }) => {
      const about = wrapText(summary || title, columns - indent)
      return `  ${name}`.padEnd(indent) + about.join(`\n${' '.repeat(indent)}`)
    })
    return `${bold(part)}\n${lines.join('\n')}\n\n`
  })
  return `${parts.join('')}samsa docs PAGE   prints a page, such as quickstart or troubleshooting
samsa docs WORDS  searches the manual
samsa docs CODE   explains an error code
`
}

function formatPage(manual: Manual, query: string, style: TerminalStyle): string | undefined {
  // A name that is copied from the end of a message may include the full stop.
  const [name = '', anchor] = query.replace(/\.$/, '').split('#')
  const page = findPage(manual, name)
  if (page === undefined) return undefined
  if (!anchor) return formatForTerminal(page.text, page.name, style)
  const section = findSection(page.text, anchor)
  if (section === undefined)
    throw new CommandError(
      `the page ${page.name} has no heading #${anchor}. "samsa docs ${page.name}" prints the whole page.`,
    )
  return `${formatForTerminal(section, page.name, style)}\nThe whole page: samsa docs ${page.name}\n`
}

function formatError(manual: Manual, query: string, style: TerminalStyle): string | undefined {
  const error = explainError(query)
  if (error === undefined) return undefined
  const guides = manual.pages.filter(({ isReference }) => !isReference)
  const { hits } = searchManual({ ...manual, pages: guides }, error.code, true)
  const more = hits.length === 0 ? '' : `\nIn the manual:\n\n${formatHits(hits, style)}`
  return formatForTerminal(error.text, 'errors', style) + more
}

function formatSearch(manual: Manual, query: string, style: TerminalStyle): string {
  const { hits, unknownWords } = searchManual(manual, query)
  const notice =
    unknownWords.length === 0
      ? ''
      : `Not in the manual: ${JSON.stringify(unknownWords.join(' '))}\n\n`
  if (hits.length > 0) return notice + formatHits(hits, style)
  throw new CommandError(
    `the manual has nothing on ${JSON.stringify(query)}. Try other words, or list the pages with "samsa docs".`,
  )
}

function formatHits(hits: readonly Hit[], { columns, bold }: TerminalStyle): string {
  const texts = hits.map(({ name, title, excerpt }) => {
    const lines = excerpt === '' ? [] : wrapText(excerpt, columns - 4)
    const shown = lines.slice(0, EXCERPT_LINES_MAX).map((line) => `\n  ${line}`)
    const rest = lines.length > shown.length ? ' …' : ''
    return `${bold(title)}${shown.join('')}${rest}\n  samsa docs ${name}\n`
  })
  return texts.join('\n')
}
