import { access, call } from '../../frame/api.ts'
import { pathTo } from '../../frame/router.ts'
import type { SearchSource } from '../../frame/screen.ts'

export const search: SearchSource = async (text, signal) => {
  if (text === '' || !access.value.services.includes('connect')) return []
  const { rows } = await call('connectors.list', { search: text, pageSize: 4 }, signal)
  return rows.map(({ name }) => ({
    label: name,
    kind: 'Connector',
    path: pathTo('connectors', name),
  }))
}
