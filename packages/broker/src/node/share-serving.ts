import { ShareCoordinator } from '@samsa/coordinator'
import { isReportedGap, type LogManager } from '@samsa/log'
import { SHARE_GROUP_STATE } from '@samsa/protocol'
import { type LocalReplicaManager, SharePartitions } from '@samsa/replica'
import type { BrokerChannelOptions } from '../channel/broker-channel.ts'
import {
  autoCreateTopics,
  type TopicCreationServices,
} from '../handler-support/auto-create-topics.ts'
import { DeadLetterWriter } from '../share/dead-letter-queues.ts'
import { EndOffsets } from '../share/end-offsets.ts'
import { LogStartChecks } from '../share/log-start-checks.ts'
import { ShareStateClient } from '../share/state-client.ts'
import { UnfinishedReports } from '../share/unfinished-reports.ts'
import type { NodeParts } from './node-parts.ts'

/** The parts of a broker that only share groups use. None of them has a timer or connection until it is used. */
export class ShareServing {
  readonly coordinator: ShareCoordinator
  readonly state: ShareStateClient
  readonly deadLetters: DeadLetterWriter
  readonly partitions: SharePartitions
  readonly endOffsets: EndOffsets
  readonly logStarts: LogStartChecks
  readonly unfinished: UnfinishedReports

  constructor(
    { budget, doors: { clock }, nodeConfig: config, tools, wheel }: NodeParts,
    { lostRecords }: LogManager,
    replicas: LocalReplicaManager,
    channelOptions: BrokerChannelOptions,
    creation: TopicCreationServices,
  ) {
    this.unfinished = new UnfinishedReports(channelOptions, wheel)
    const reportUnfinished = this.unfinished.add.bind(this.unfinished)
    const common = { clock, config, logger: channelOptions.logger, reportUnfinished, wheel }
    const hasGap = (name: string): boolean => lostRecords.of(name).some(isReportedGap)
    this.coordinator = new ShareCoordinator({ ...common, budget, tools, hasGap })
    replicas.subscribe(SHARE_GROUP_STATE, this.coordinator)
    this.state = new ShareStateClient(channelOptions, {
      wheel,
      coordinator: this.coordinator,
      createStateTopic: () => autoCreateTopics(creation, [SHARE_GROUP_STATE]),
    })
    this.deadLetters = new DeadLetterWriter(channelOptions, { ...creation, clock, replicas, tools })
    const { state, deadLetters } = this
    this.partitions = new SharePartitions({
      ...common,
      groupMemory: budget.accounts.groups,
      replicas,
      state,
      deadLetters,
    })
    this.endOffsets = new EndOffsets(channelOptions, { wheel, replicas })
    const { coordinator, partitions } = this
    this.logStarts = new LogStartChecks(channelOptions, { config, wheel, coordinator, partitions })
  }

  /** Closes the users of the channels first, so that they do not retry the calls that closing fails. */
  close(): void {
    this.logStarts.close()
    this.partitions.close()
    this.state.close()
    this.deadLetters.close()
    this.endOffsets.close()
    this.coordinator.close()
    this.unfinished.close()
  }
}
