import { posix } from 'node:path'
import { findLinks } from './links.ts'
import type { TidyProblem, TidyRule } from './tree.ts'

const INDEX = 'docs/README.md'

/**
 * The most words that each part of the manual may have, counted as by `wc -w`. A part is a section of the index, with
 * the pages that it lists. Raise a budget only in a commit that says what was added.
 */
const wordBudgets: Readonly<Record<string, number>> = {
  'Start and develop': 13_200,
  'Operate and secure': 26_775,
  Kubernetes: 17_575,
  Services: 27_575,
  Performance: 4000,
  Reference: 55_825,
  Contributors: 48_600,
}

const countWords = (text: string): number => text.match(/\S+/g)?.length ?? 0

/** Returns the sections of the index, each with the paths that it links to. */
function readParts(
  index: string,
): { readonly title: string; readonly paths: ReadonlySet<string> }[] {
  const [, ...sections] = index.split(/^## /m)
  return sections.map((section) => ({
    title: section.split('\n', 1)[0]!,
    paths: new Set(findLinks(section).map(({ target }) => posix.join('docs', target))),
  }))
}

/** Requires that the index lists every page of docs/, and that no part of the manual exceeds its budget. */
export const manualRule: TidyRule = {
  name: 'manual',
  check(tree) {
    const parts = readParts(tree.files.find(({ path }) => path === INDEX)?.text ?? '')
    const pages = tree.files.filter(({ path }) => /^docs\/.*\.md$/.test(path) && path !== INDEX)
    const byPart = Map.groupBy(
      pages,
      ({ path }) => parts.find(({ paths }) => paths.has(path))?.title,
    )
    return [...byPart].flatMap(([title, ofPart]): TidyProblem[] => {
      if (title === undefined)
        return ofPart.map(({ path }) => ({
          path,
          line: 0,
          message: `the page is not in the index: add it to ${INDEX}`,
        }))
      const words = ofPart.reduce((sum, { text }) => sum + countWords(text), 0)
      const budget = wordBudgets[title] ?? 0
      if (words <= budget) return []
      const message = `the pages under "${title}" have ${words} words, and a budget of ${budget}: cut repetition, or raise the budget in scripts/tidy/manual.ts`
      return [{ path: INDEX, line: 0, message }]
    })
  },
}
