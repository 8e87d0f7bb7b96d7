import { call } from '../../frame/api.ts'
import { pathTo } from '../../frame/router.ts'
import type { SearchSource } from '../../frame/screen.ts'

export const search: SearchSource = async (text, signal) => {
  const { rows } = await call(
    'topics.list',
    { search: text, includesInternal: text !== '', pageSize: 8 },
    signal,
  )
  return rows.map(({ name }) => ({ label: name, kind: 'Topic', path: pathTo('topics', name) }))
}
