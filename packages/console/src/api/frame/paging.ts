import { boolean, type Fields, integer, oneOf, optional, text } from './shape.ts'
import type { Page, PageQuery } from './types.ts'

const PAGE_SIZE_DEFAULT = 50
const PAGE_SIZE_MAX = 500

export function pageFields<const Column extends string>(
  ...columns: readonly Column[]
): Fields<PageQuery<Column>> {
  return {
    search: optional(text()),
    sort: optional(oneOf(...columns)),
    isDescending: optional(boolean()),
    page: optional(integer(1)),
    pageSize: optional(integer(1, PAGE_SIZE_MAX)),
  }
}

/** Returns a test for names that contain every word of the search, in any case. */
export function createMatcher(search: string = ''): (name: string) => boolean {
  const words = search.toLowerCase().split(/\s+/)
  return (name) => words.every((word) => name.toLowerCase().includes(word))
}

/** Sorts the rows and returns one page. Equal rows keep their order, and unknown values come last in both directions. */
export function takePage<Row>(
  rows: readonly Row[],
  { isDescending = false, page: wanted = 1, pageSize = PAGE_SIZE_DEFAULT }: PageQuery<string>,
  sortValueOf: (row: Row) => string | number | bigint | null,
): Page<Row> {
  const sign = isDescending ? -1 : 1
  const sorted = rows
    .map((row) => ({ row, value: sortValueOf(row) }))
    .sort(({ value: one }, { value: other }) => {
      if (one === null || other === null) return Number(one === null) - Number(other === null)
      return one < other ? -sign : one > other ? sign : 0
    })
  const page = Math.min(wanted, Math.max(1, Math.ceil(rows.length / pageSize)))
  const shown = sorted.slice((page - 1) * pageSize, page * pageSize)
  return { rows: shown.map(({ row }) => row), total: rows.length, page, pageSize }
}
