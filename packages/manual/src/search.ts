import MiniSearch from 'minisearch'
import { splitSections, toPlainText } from './markdown.ts'
import type { Manual, Page } from './pages.ts'
import { isCompound, ranking, type SearchEntry, toTerms } from './ranking.ts'

const HITS_MAX = 8
const REFERENCE_WEIGHT = 0.45

/** A query such as "create a user" that names neither Kubernetes nor a service is probably about the broker. */
const partWeights: Readonly<Record<string, number>> = { Kubernetes: 0.5, Services: 0.75 }

const codeOrTableHeader = /^ *```[^]*?^ *```|^\|.*\n\|[-:| ]+$/gm

export interface Hit {
  /** What prints the hit when given to `samsa docs`: `PAGE` or `PAGE#ANCHOR`. */
  readonly name: string
  readonly title: string
  /** The sentence or table row that matches best. */
  readonly excerpt: string
}

export interface SearchResult {
  /** The best sections first. */
  readonly hits: readonly Hit[]
  /** The words of the query that no searched section contains in any form. */
  readonly unknownWords: readonly string[]
}

export function listSearchEntries(page: Page): (SearchEntry & { readonly prose: string })[] {
  return splitSections(page.text).map(({ level, heading, anchor, body }) => ({
    id: `${page.name}#${anchor}`,
    title: toPlainText(heading),
    titles: [
      ...(page.part === 'Kubernetes' ? [page.part] : []),
      ...(level === 1 ? [] : [page.title]),
    ],
    summary: level === 1 ? `${page.title} ${page.summary}` : '',
    text: toPlainText(body),
    prose: toPlainText(body.replaceAll(codeOrTableHeader, '')),
    names: findNames(page, body).join(' '),
    weight: page.isReference ? REFERENCE_WEIGHT : (partWeights[page.part] ?? 1),
  }))
}

function findNames({ part, isReference }: Page, markdown: string): string[] {
  // A query that names Kubernetes must outweigh the low weight of its pages.
  if (!isReference) return part === 'Kubernetes' ? toTerms(part) : []
  const firstCells = markdown.match(/^\|[^|]+/gm) ?? []
  return firstCells.flatMap(toTerms).filter(isCompound)
}

/** With `isExact`, searches only the sections that contain the query as it is written. */
export function searchManual({ pages }: Manual, query: string, isExact = false): SearchResult {
  const entries = pages
    .flatMap(listSearchEntries)
    .filter(({ title, prose }) => !isExact || `${title} ${prose}`.includes(query))
  const index = new MiniSearch(ranking)
  index.addAll(entries)
  const hits = index
    .search(query)
    .slice(0, HITS_MAX)
    .map((result) => {
      const { id, title, titles, summary, prose } = entries.find((entry) => entry.id === result.id)!
      return {
        name: summary === '' ? id : id.split('#')[0]!,
        title: [...titles, title].join(' > '),
        excerpt: findExcerpt(prose, result.terms),
      }
    })
  const unknownWords = query
    .split(/\s+/)
    .filter(
      (word) =>
        toTerms(word).length > 0 &&
        index.search(word, { prefix: false, fuzzy: false }).length === 0,
    )
  return { hits, unknownWords }
}

function findExcerpt(text: string, terms: readonly string[]): string {
  const scored = text.split(/\n\s*(?:\n|(?=[|-] |\d+\. ))/).flatMap((block) => {
    const line = block.replaceAll(/^([|-]|\d+\.) | \|$/g, '').replaceAll(/\s+/g, ' ')
    return (block.startsWith('|') ? [line] : line.split(/(?<=[a-z]\.) (?=[A-Z])/)).map(
      (excerpt) => {
        const found = toTerms(excerpt)
        const matches = terms.filter((term) => found.includes(term))
        // A row that starts with a config key or a metric describes it, and other rows only mention it.
        const isDefinition = matches.some((term) => isCompound(term) && term === found[0])
        return { excerpt, score: matches.length + (isDefinition ? terms.length : 0) }
      },
    )
  })
  return scored.reduce((best, next) => (next.score > best.score ? next : best)).excerpt
}
