/** Writes the filters that the console searches with, and shows after `samsa consume --filter`. */

const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g
const CONDITION =
  /(?:^|[\s(])(?:key|value|headers?|any|topic|partition|offset|timestamp)(?:[.[][^\s=!<>~]*)?(?:\s*(?:[=<>~]|![=~])|\s+(?:contains|exists)\b)/i
const ONLY_QUOTED = /^(?:""|[\s()]|and|or|not|&&|\|\|)+$/i

/** Writes text as a literal of a filter. */
export function quoteFilter(text: string): string {
  const escaped = text.replaceAll(/["\\]/g, '\\$&')
  return `"${escaped.replaceAll('\n', '\\n').replaceAll('\r', '\\r').replaceAll('\t', '\\t')}"`
}

/** A search is a filter if it has a condition on a field, or only quoted texts. Any other search is one phrase. */
export function toFilter(search: string): string {
  const bare = search.replaceAll(QUOTED, '""')
  const isFilter = CONDITION.test(bare) || (bare.includes('""') && ONLY_QUOTED.test(bare))
  return isFilter || search === '' ? search : quoteFilter(search)
}
