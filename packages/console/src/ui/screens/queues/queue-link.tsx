import type { QueueFilter } from '../../../api/queues/types.ts'
import { Icon } from '../../components/icon.tsx'
import { Link } from '../../components/link.tsx'
import { useQuery } from '../../frame/query.ts'
import { pathTo } from '../../frame/router.ts'

/** Leads from a topic or a share group to its queue, or to the list if it has several. */
export function QueueLink(filter: QueueFilter) {
  const [first, second] = useQuery('queues.list', filter, { pollMs: 0 }).data?.rows ?? []
  if (first === undefined) return null
  const to = second
    ? `/queues?q=${encodeURIComponent(filter.groupId ?? first.topic)}`
    : pathTo('queues', first.topic, first.groupId)
  return (
    <Link class="button" to={to}>
      <Icon name="queues" />
      Jobs
    </Link>
  )
}
