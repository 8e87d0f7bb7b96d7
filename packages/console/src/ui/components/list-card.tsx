import type { ComponentChildren } from 'preact'
import type { Page } from '../../api/frame/types.ts'
import { queryParam, setQuery } from '../frame/router.ts'
import { Button } from './button.tsx'
import { Card } from './page.tsx'
import { EmptyState } from './states.tsx'
import { type Column, isSearchable, Pager, Table, TableSearch } from './table.tsx'

interface ListCardProps<Row, Sort extends string> {
  label: string
  /** The rows' name in a sentence, such as `subjects`. */
  plural: string
  columns: readonly Column<Row, Sort>[]
  page: Page<Row>
  keyOf: (row: Row) => string
  /** Shown if there are no rows even without a search. */
  empty: ComponentChildren
  note?: ComponentChildren
}

/** A table with a search and pages. */
export function ListCard<Row, Sort extends string>({
  plural,
  page,
  empty,
  note,
  ...table
}: ListCardProps<Row, Sort>) {
  const search = queryParam('q')
  const noMatch = (
    <EmptyState icon="search" title={`No ${plural} match “${search}”`}>
      <Button onClick={() => setQuery({ q: undefined })}>Clear the search</Button>
    </EmptyState>
  )
  return (
    <Card actions={isSearchable(page) ? <TableSearch label={`Search ${plural}`} /> : undefined}>
      <Table {...table} rows={page.rows} empty={search === undefined ? empty : noMatch} />
      <Pager page={page}>{note}</Pager>
    </Card>
  )
}
