import { isInternalTopic } from '@samsa/protocol'
import type { Uuid } from '@samsa/base'
import type { TopicConfig } from '@samsa/config'
import { AppendRulesCache } from './append-rules.ts'
import type { LocalPartition } from './local-partition.ts'
import { TopicTraffic } from './topic-traffic.ts'

export interface TopicResource {
  readonly type: 'topic'
  readonly name: string
}

/** A topic of which this node hosts partitions. */
export class HostedTopic {
  readonly name: string
  readonly id: Uuid
  readonly isInternal: boolean
  /** The topic as an ACL resource, cached for authorization checks. */
  readonly resource: TopicResource
  /** The topic's local replicas, indexed by partition number, with holes for partitions not hosted on this broker. */
  readonly partitions: (LocalPartition | undefined)[] = []
  readonly traffic: TopicTraffic = new TopicTraffic()
  readonly rules: AppendRulesCache
  config: TopicConfig

  constructor(name: string, id: Uuid, config: TopicConfig) {
    this.name = name
    this.id = id
    this.isInternal = isInternalTopic(name)
    this.resource = { type: 'topic', name }
    this.rules = new AppendRulesCache(name)
    this.config = config
  }

  /**
   * Whether this node leads the partition but cannot serve it yet, because its log is not open or the follower
   * fetcher is still writing to it.
   */
  isOpening(partition: number): boolean {
    const hosted = this.partitions[partition]
    return hosted?.isOpening === true && hosted.isLeader
  }
}
