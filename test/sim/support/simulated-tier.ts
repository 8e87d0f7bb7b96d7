import type { OpenTier } from '@samsa/broker'
import type { SimulatedBucket } from '@samsa/object-store/simulated'
import { createSegmentStore, createTier } from '@samsa/remote'

/** Enables tiered storage with short intervals. Controllers need these too, because they validate topic configs. */
export function tieringProperties(brokerCount: number): string[] {
  return [
    'remote.log.storage.system.enable=true',
    'remote.log.manager.task.interval.ms=1000',
    'log.retention.check.interval.ms=1000',
    'log.initial.task.delay.ms=0',
    'rlmm.config.remote.log.metadata.topic.num.partitions=1',
    `rlmm.config.remote.log.metadata.topic.replication.factor=${brokerCount}`,
    'rlmm.config.remote.log.metadata.topic.min.isr=1',
  ]
}

/** The `openTier` option of `startNode` for a simulated bucket. */
export function simulatedTier(bucket: SimulatedBucket, prefix = ''): OpenTier {
  return (host) =>
    createTier({ ...host, store: createSegmentStore(bucket.connect(host.clock), host, { prefix }) })
}
