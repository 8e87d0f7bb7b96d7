import { access, call } from '../../frame/api.ts'
import { pathTo } from '../../frame/router.ts'
import type { SearchSource } from '../../frame/screen.ts'

export const search: SearchSource = async (text, signal) => {
  if (text === '' || !access.value.services.includes('registry')) return []
  const { rows } = await call('schemas.list', { search: text, pageSize: 4 }, signal)
  return rows.map(({ subject }) => ({
    label: subject,
    kind: 'Schema',
    path: pathTo('schemas', subject),
  }))
}
