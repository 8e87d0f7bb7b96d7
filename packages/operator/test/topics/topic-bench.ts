import type { Fields } from '../../src/kube/objects.ts'
import { topicKind } from '../../src/resources/kinds.ts'
import type { KafkaTopic } from '../../src/resources/topic.ts'
import { startTopicOperator, type TopicOperatorOptions } from '../../src/topics/topic-operator.ts'
import { EntityBench, RESYNC_MS } from '../support/entity-bench.ts'

const namespace = 'kafka'

export class TopicBench extends EntityBench {
  start(options: Partial<TopicOperatorOptions> = {}): Promise<void> {
    return this.run((context, admin) =>
      startTopicOperator(context, {
        namespace,
        labels: 'strimzi.io/cluster=c',
        admin,
        resyncMs: RESYNC_MS,
        usesFinalizers: true,
        alterableConfigs: 'all',
        ...options,
      }),
    )
  }

  /** Creates a KafkaTopic without waiting for the operator. */
  async add(
    name: string,
    spec: NonNullable<KafkaTopic['spec']> = {},
    metadata: Fields = {},
  ): Promise<void> {
    const labels = { 'strimzi.io/cluster': 'c' }
    const type = { apiVersion: 'kafka.strimzi.io/v1', kind: 'KafkaTopic' }
    await this.api.create(topicKind, {
      ...type,
      metadata: { name, namespace, labels, ...metadata },
      spec,
    })
  }

  async create(...resource: Parameters<TopicBench['add']>): Promise<void> {
    this.clock.advanceWithoutTimers(1000)
    await this.add(...resource)
    await this.settle()
  }

  async patch(name: string, patch: Fields): Promise<void> {
    await this.api.patch(topicKind, { name, namespace }, patch)
    await this.settle()
  }

  async delete(...names: readonly string[]): Promise<void> {
    for (const name of names) await this.api.delete(topicKind, { name, namespace })
    await this.settle()
  }

  all(): KafkaTopic[] {
    return this.api.all(topicKind)
  }

  get(name: string): KafkaTopic | undefined {
    return this.all().find(({ metadata }) => metadata.name === name)
  }
}
