import type { Labels } from './objects.ts'

const TERM = /^(!?)\s*([^\s!=]+)\s*(?:(!=|==?)\s*(\S*)|\s(in|notin)\s*\((.*)\))?$/

export function selectorOf(labels: Labels): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(',')
}

/** Whether a label selector (`kubectl -l` syntax) matches the labels. A malformed selector matches nothing. */
export function selects(selector: string, labels: Labels = {}): boolean {
  if (selector.trim() === '') return true
  return selector.split(/,(?![^(]*\))/).every((term) => {
    const [, not, key, equality, value, membership, values] = TERM.exec(term.trim()) ?? []
    if (key === undefined) return false
    const found = Object.hasOwn(labels, key) ? labels[key] : undefined
    const named = (value ?? values)?.split(',').map((one) => one.trim())
    const isMet = found !== undefined && (named?.includes(found) ?? true)
    return isMet !== (not === '!' || equality === '!=' || membership === 'notin')
  })
}

/** Returns labels that match a selector, or undefined if its `key=value` terms are not enough for that. */
export function labelsFor(selector: string): Labels | undefined {
  const terms = selector.matchAll(/(?:^|,)\s*([\w./-]+)\s*==?\s*([\w.-]*)/g)
  const labels = Object.fromEntries(terms.map(([, key, value]) => [key!, value!]))
  return selects(selector, labels) ? labels : undefined
}
