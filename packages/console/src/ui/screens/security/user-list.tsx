import type { UserRow } from '../../../api/security/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Command, samsaCommand } from '../../components/command.tsx'
import { formatPlural } from '../../components/format.ts'
import { Link } from '../../components/link.tsx'
import { ListCard } from '../../components/list-card.tsx'
import { Page } from '../../components/page.tsx'
import { EmptyState, Loaded } from '../../components/states.tsx'
import { type Column, readPageQuery } from '../../components/table.tsx'
import { Unknown } from '../../components/values.tsx'
import { useQuery } from '../../frame/query.ts'

const none = <span class="muted">none</span>

const columns: readonly Column<UserRow, 'name'>[] = [
  { label: 'Name', sort: 'name', cell: ({ name }) => <strong>{name}</strong> },
  {
    label: 'SCRAM password',
    cell: ({ mechanisms }) =>
      mechanisms.length === 0 ? (
        none
      ) : (
        <span class="row">
          {mechanisms.map((each) => (
            <Badge key={each}>{each}</Badge>
          ))}
        </span>
      ),
  },
  {
    label: 'ACLs',
    cell: ({ aclCount, name }) => {
      if (aclCount === null) return <Unknown reason="ACLs are off, or you may not see them" />
      return aclCount === 0 ? (
        none
      ) : (
        <Link to={`/acls?q=${encodeURIComponent(`User:${name}`)}`}>
          {formatPlural(aclCount, 'ACL')}
        </Link>
      )
    },
  },
  {
    label: 'Own quotas',
    isSecondary: true,
    cell: ({ hasQuota, name }) => {
      if (hasQuota === null) return <Unknown />
      return hasQuota ? <Link to={`/quotas?q=${encodeURIComponent(name)}`}>Show quotas</Link> : none
    },
  },
]

export function Screen() {
  const query = useQuery('users.list', readPageQuery(columns), { keepsPrevious: true })
  const empty = (
    <EmptyState icon="user" title="No users yet">
      <p>This command creates one, with the password from its standard input:</p>
      <Command text={samsaCommand('setUser')} />
    </EmptyState>
  )
  return (
    <Page
      title="Users"
      description={
        <>
          Users with a SCRAM password, an ACL or a quota. Set passwords with <code>samsa user</code>
          .
        </>
      }
    >
      <Loaded query={query}>
        {(page) => (
          <ListCard
            label="Users"
            plural="users"
            columns={columns}
            page={page}
            keyOf={({ name }) => name}
            empty={empty}
            note="Users can also log in with PLAIN, a token or a certificate, which Kafka does not list."
          />
        )}
      </Loaded>
    </Page>
  )
}
