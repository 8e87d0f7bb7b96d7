import { call } from '../../frame/api.ts'
import { pathTo } from '../../frame/router.ts'
import type { SearchSource } from '../../frame/screen.ts'

export const search: SearchSource = async (text, signal) => {
  const { rows } = await call('groups.list', { search: text, pageSize: 5 }, signal)
  return rows.map(({ groupId }) => ({
    label: groupId,
    kind: 'Group',
    path: pathTo('groups', groupId),
  }))
}
