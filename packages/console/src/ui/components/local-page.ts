import type { Page } from '../../api/frame/types.ts'
import { readPageQuery } from './table.tsx'

/** Returns the page that the URL names, for a list that the browser has whole. */
export function takeRows<Row>(rows: readonly Row[], pageSize: number = 100): Page<Row> {
  const page = Math.min(readPageQuery([]).page ?? 1, Math.max(1, Math.ceil(rows.length / pageSize)))
  return {
    rows: rows.slice((page - 1) * pageSize, page * pageSize),
    total: rows.length,
    page,
    pageSize,
  }
}
