import { useState } from 'preact/hooks'
import type { SubjectRow } from '../../../api/schemas/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Button } from '../../components/button.tsx'
import { Command, samsaCommand } from '../../components/command.tsx'
import { Link } from '../../components/link.tsx'
import { ListCard } from '../../components/list-card.tsx'
import { Page } from '../../components/page.tsx'
import { EmptyState, Loaded } from '../../components/states.tsx'
import { type Column, readPageQuery } from '../../components/table.tsx'
import { Count, Unknown } from '../../components/values.tsx'
import { access } from '../../frame/api.ts'
import { useQuery } from '../../frame/query.ts'
import { pathTo } from '../../frame/router.ts'
import { SchemaDialog } from './schema-dialog.tsx'
import { explainLevel, formatNameOf } from './schema-words.ts'

const unknown = <Unknown reason="Not reported by the registry" />

const columns: readonly Column<SubjectRow, 'subject'>[] = [
  {
    label: 'Subject',
    sort: 'subject',
    cell: ({ subject }) => (
      <Link class="row-link" to={pathTo('schemas', subject)}>
        {subject}
      </Link>
    ),
  },
  {
    label: 'Format',
    cell: ({ format }) => (format === null ? unknown : <Badge>{formatNameOf(format)}</Badge>),
  },
  {
    label: 'Compatibility',
    isSecondary: true,
    cell: ({ compatibility: level }) =>
      level === null ? (
        unknown
      ) : (
        <span class="mono" title={explainLevel(level)}>
          {level}
        </span>
      ),
  },
  {
    label: 'Version',
    isNumeric: true,
    hint: 'The latest version',
    cell: ({ version }) => <Count value={version} />,
  },
  { label: 'Schema ID', isNumeric: true, isSecondary: true, cell: ({ id }) => id ?? unknown },
]

export function Screen() {
  const query = useQuery('schemas.list', readPageQuery(columns), {
    pollMs: 15_000,
    keepsPrevious: true,
  })
  const [isOpen, setOpen] = useState(false)
  const { userName } = access.value
  const empty = (
    <EmptyState icon="schemas" title={userName === null ? 'No schemas yet' : 'No schemas to show'}>
      <p>
        {userName !== null &&
          `Only the subjects of topics that ${userName} may describe are listed. `}
        Serializers register their schemas when they first produce. You can also register a file:
      </p>
      <Command text={samsaCommand('registerSchema', 'orders-value', 'order.avsc')} />
    </EmptyState>
  )
  return (
    <Page
      title="Schemas"
      actions={
        <Button writes variant="primary" icon="plus" onClick={() => setOpen(true)}>
          Register schema
        </Button>
      }
    >
      <Loaded query={query}>
        {(page) => (
          <ListCard
            label="Subjects"
            plural="subjects"
            columns={columns}
            page={page}
            keyOf={({ subject }) => subject}
            empty={empty}
          />
        )}
      </Loaded>
      {isOpen && <SchemaDialog onClose={() => setOpen(false)} />}
    </Page>
  )
}
