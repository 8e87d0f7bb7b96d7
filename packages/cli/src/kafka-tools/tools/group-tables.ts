/** The tables that the tools for consumer, share and streams groups print for `--describe`. */
import { comparePartitions, type TopicPartition } from '@samsa/base'
import { type Admin, valueOf } from '@samsa/client'
import { columnWidth, formatRow, MISSING } from './consumer-groups-calls.ts'

export interface Column<Row> {
  readonly title: string
  readonly cell: (row: Row) => string | number | boolean | null | undefined
  readonly width: number
  /** Whether the column widens to fit its longest cell. */
  readonly grows?: boolean
  readonly isHidden?: boolean
}

export function formatTable<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
): readonly string[] {
  const shown = columns.filter(({ isHidden }) => isHidden !== true)
  const cells = rows.map((row) => shown.map(({ cell }) => String(cell(row) ?? MISSING)))
  const widths = shown.map(({ width, grows }, at) =>
    grows === true
      ? columnWidth(
          cells.map((row) => row[at]!),
          width,
        )
      : width,
  )
  return [shown.map(({ title }) => title), ...cells].map((row) => formatRow(widths, row))
}

/** Formats partitions as `orders:0,1;payments:0`. */
export function formatAssignment(partitions: readonly TopicPartition[]): string {
  const topics = [...Map.groupBy(partitions.toSorted(comparePartitions), ({ topic }) => topic)].map(
    ([topic, ofTopic]) => `${topic}:${ofTopic.map(({ partition }) => partition).join(',')}`,
  )
  return topics.sort().join(';')
}

/** Formats a group's coordinator as `host:9092  (1)`. */
export async function formatCoordinator(
  admin: Admin,
  groupId: string,
  separator: string = '  ',
): Promise<string> {
  const { host, port } = valueOf((await admin.findGroupCoordinators([groupId])).get(groupId)!)
  const { brokers } = await admin.describeCluster()
  const nodeId = brokers.find((it) => it.host === host && it.port === port)?.nodeId ?? MISSING
  return `${host}:${port}${separator}(${nodeId})`
}
