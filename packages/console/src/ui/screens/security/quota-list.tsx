import type { QuotaRow } from '../../../api/security/types.ts'
import { Command, samsaCommand } from '../../components/command.tsx'
import { formatBytes } from '../../components/format.ts'
import { ListCard } from '../../components/list-card.tsx'
import { Page } from '../../components/page.tsx'
import { EmptyState, Loaded } from '../../components/states.tsx'
import { type Column, readPageQuery } from '../../components/table.tsx'
import { Unknown } from '../../components/values.tsx'
import { useQuery } from '../../frame/query.ts'

const typeNames: Readonly<Record<string, string>> = {
  user: 'User',
  'client-id': 'Client ID',
  ip: 'IP address',
}
const formatByteRate = (value: number): string => `${formatBytes(value)}/s`
const knownQuotas = new Map<string, readonly [label: string, format: (value: number) => string]>([
  ['producer_byte_rate', ['Produce', formatByteRate]],
  ['consumer_byte_rate', ['Consume', formatByteRate]],
  ['request_percentage', ['Request time', (value) => `${value}%`]],
  ['controller_mutation_rate', ['Partition changes', (value) => `${value}/s`]],
  ['connection_creation_rate', ['New connections', (value) => `${value}/s`]],
])

const entityColumn: Column<QuotaRow, 'entity'> = {
  label: 'Applies to',
  sort: 'entity',
  cell: ({ entity }) =>
    entity.map(({ type, name }) => (
      <div key={type}>
        <span class="muted">{typeNames[type]}</span>{' '}
        {name === null ? <em>default</em> : <strong>{name}</strong>}
      </div>
    )),
}

/** Returns a column for each kind of quota that a row has. */
function listColumns(rows: readonly QuotaRow[]): readonly Column<QuotaRow, 'entity'>[] {
  const used = new Set(rows.flatMap(({ quotas }) => Object.keys(quotas)))
  const keys = [...new Set([...knownQuotas.keys(), ...used])].filter((key) => used.has(key))
  const columns = keys.map((key): Column<QuotaRow> => {
    const [label, format] = knownQuotas.get(key) ?? [key, String]
    const cell = ({ quotas: { [key]: value } }: QuotaRow) =>
      value === undefined ? (
        <Unknown reason="Not set here" />
      ) : (
        <span class="number" title={`${key}=${value}`}>
          {format(value)}
        </span>
      )
    return { label, hint: key, isNumeric: true, cell }
  })
  return [entityColumn, ...columns]
}

export function Screen() {
  const query = useQuery('quotas.list', readPageQuery([entityColumn]), { keepsPrevious: true })
  const empty = (
    <EmptyState icon="gauge" title="No quotas">
      <p>No client is throttled. This command limits a user to 1 MiB per second:</p>
      <Command text={samsaCommand('setQuota')} />
    </EmptyState>
  )
  return (
    <Page
      title="Quotas"
      description={
        <>
          Limits for clients, at each broker. Change them with <code>samsa quota</code>.
        </>
      }
    >
      <Loaded query={query}>
        {(page) => (
          <ListCard
            label="Quotas"
            plural="quotas"
            columns={listColumns(page.rows)}
            page={page}
            keyOf={({ entity }) => JSON.stringify(entity)}
            empty={empty}
            note="The most specific quota applies. A default is for clients without their own."
          />
        )}
      </Loaded>
    </Page>
  )
}
