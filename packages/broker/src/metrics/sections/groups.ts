import type { GroupCounts } from '@samsa/coordinator'
import { type MetricFamily, type MetricsSection, unlabeledSection } from '../section.ts'

function gauge(
  name: string,
  help: string,
  read: (counts: GroupCounts) => number,
): MetricFamily<GroupCounts> {
  const full = `kafka_coordinator_group_groupmetadatamanager_${name}`
  return { name: full, type: 'gauge', help, read }
}

/** Metrics for the consumer groups that this node coordinates. */
export const groupsSection: MetricsSection = unlabeledSection(
  ({ node }) => node.serving?.groups.counts(),
  [
    gauge('numgroups', 'Consumer groups on this coordinator.', ({ groups }) => groups),
    gauge('numgroupsempty', 'Groups in state Empty.', ({ byState }) => byState.Empty),
    gauge(
      'numgroupspreparingrebalance',
      'Groups in state PreparingRebalance.',
      ({ byState }) => byState.PreparingRebalance,
    ),
    gauge(
      'numgroupscompletingrebalance',
      'Groups in state CompletingRebalance.',
      ({ byState }) => byState.CompletingRebalance,
    ),
    gauge('numgroupsstable', 'Groups in state Stable.', ({ byState }) => byState.Stable),
    gauge(
      'numgroupsdead',
      'Normally 0: counts groups in state Dead, which are removed immediately.',
      ({ byState }) => byState.Dead,
    ),
    gauge('numoffsets', 'Committed offsets stored by this coordinator.', ({ offsets }) => offsets),
  ],
)
