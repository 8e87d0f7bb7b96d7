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
    gauge(
      'numgroupsempty',
      'Number of consumer groups in state Empty.',
      ({ byState }) => byState.Empty,
    ),
    gauge(
      'numgroupspreparingrebalance',
      'Number of consumer groups in state PreparingRebalance.',
      ({ byState }) => byState.PreparingRebalance,
    ),
    gauge(
      'numgroupscompletingrebalance',
      'Number of consumer groups in state CompletingRebalance.',
      ({ byState }) => byState.CompletingRebalance,
    ),
    gauge(
      'numgroupsstable',
      'Number of consumer groups in state Stable.',
      ({ byState }) => byState.Stable,
    ),
    gauge(
      'numgroupsdead',
      'Number of consumer groups in state Dead. Normally 0, because dead groups are removed immediately.',
      ({ byState }) => byState.Dead,
    ),
    gauge('numoffsets', 'Committed offsets stored by this coordinator.', ({ offsets }) => offsets),
  ],
)
