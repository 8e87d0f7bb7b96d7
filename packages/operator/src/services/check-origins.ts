import type { Warn } from '../model/plan.ts'

const ORIGIN = /^(null|[a-z][a-z\d+.-]*:\/\/[a-z\d._-]+(:\d+)?)$/
const DEFAULT_PORT = /^(http:.*:80|https:.*:443)$/
const FORM =
  'a browser sends a scheme and a host in lower case, without a path or a default port, such as https://example.com'

/** Warns of an entry of a bridge's `allowedOrigins`, which are regular expressions, that no browser's origin matches. */
export function checkOrigins(entries: readonly string[], warn: Warn): void {
  // The bridge splits the list at commas, except inside a repetition such as {1,3}.
  for (const origin of entries.flatMap((entry) => entry.split(/,(?!\d*\})/))) {
    const problem = findProblem(origin.trim())
    if (problem === undefined) continue
    warn({
      reason: 'InvalidOrigin',
      message: `spec.http.cors.allowedOrigins has the invalid origin "${origin}", which never matches: ${problem}.`,
    })
  }
}

function findProblem(pattern: string): string | undefined {
  if (pattern === '*' || pattern === '') return undefined
  if (/(^|:\/\/|:)\*/.test(pattern)) {
    return 'it is a regular expression, so write subdomains as https://.+\\.example\\.com and any port as :\\d+'
  }
  const text = pattern.replaceAll(/^\^|\$$|\\(?=[./:-])/g, '')
  const isLiteral = !/[\\*+?()[\]{}|]/.test(text)
  if (isLiteral) return ORIGIN.test(text) && !DEFAULT_PORT.test(text) ? undefined : FORM
  const outsideGroups = text.replaceAll(/\[[^\]]*\]|\(.*\)/g, 'x')
  const hasPath = !outsideGroups.includes('|') && /:\/\/.*\/(?![?*{])/.test(outsideGroups)
  return hasPath ? FORM : undefined
}
