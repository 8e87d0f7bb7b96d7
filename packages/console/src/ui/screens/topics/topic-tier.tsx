import type { PartitionRow, TopicDetails } from '../../../api/topics/types.ts'
import { Stat, Stats } from '../../components/page.tsx'
import { Notice } from '../../components/states.tsx'
import type { Column } from '../../components/table.tsx'
import { Bytes } from '../../components/values.tsx'

const PROBLEMS_SHOWN_MAX = 3

export function TierFigures({ partitions, tier }: TopicDetails) {
  if (tier === undefined) return null
  const problems = partitions.flatMap((row) =>
    (row.tier?.problems ?? []).map((problem) => `Partition ${row.partition}: ${problem}`),
  )
  return (
    <>
      {problems.slice(0, PROBLEMS_SHOWN_MAX).map((problem) => (
        <Notice key={problem} tone="warning">
          {problem}
        </Notice>
      ))}
      <Stats>
        <Stat label="Remote size" note="In tiered storage">
          <Bytes value={tier.remoteBytes} />
        </Stat>
        <Stat label="Upload backlog" note="Closed segments that are not copied yet">
          <Bytes value={tier.backlogBytes} />
        </Stat>
      </Stats>
    </>
  )
}

export const tierColumns: readonly Column<PartitionRow>[] = [
  {
    label: 'Remote',
    isNumeric: true,
    hint: 'In tiered storage, including segments that are also on disk',
    cell: ({ tier }) => <Bytes value={tier?.remoteBytes ?? null} />,
  },
  {
    label: 'Backlog',
    isNumeric: true,
    isSecondary: true,
    cell: ({ tier }) => <Bytes value={tier?.backlogBytes ?? null} />,
  },
]
