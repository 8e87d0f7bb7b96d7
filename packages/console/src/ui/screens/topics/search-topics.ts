import { call } from '../../frame/api.ts'
import { pathTo } from '../../frame/router.ts'
import type { Destination, SearchSource } from '../../frame/screen.ts'

/** A key often begins like the name of its topic, as `order-17` does in `orders`. */
async function suggestSearches(text: string, signal: AbortSignal): Promise<Destination[]> {
  const stem = /^[a-z]{3,}(?=[^a-z])/i.exec(text)?.[0]
  if (stem === undefined) return []
  const { rows } = await call(
    'topics.list',
    { search: stem, includesInternal: false, pageSize: 4 },
    signal,
  )
  return rows.map(({ name }) => ({
    label: `Search ${name} for “${text}”`,
    kind: 'Records',
    path: `${pathTo('topics', name)}?q=${encodeURIComponent(text)}`,
    isFallback: true,
  }))
}

export const search: SearchSource = async (text, signal) => {
  const { rows } = await call(
    'topics.list',
    { search: text, includesInternal: text !== '', pageSize: 8 },
    signal,
  )
  if (rows.length === 0) return suggestSearches(text.trim(), signal)
  return rows.map(({ name }) => ({ label: name, kind: 'Topic', path: pathTo('topics', name) }))
}
