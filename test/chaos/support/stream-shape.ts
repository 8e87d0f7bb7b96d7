import type { TopicName } from '../../support/plain-client.ts'

/** The producer settings and topic configs for one topic in a load test. */
export interface TopicPlan {
  readonly name: string
  readonly acks: 1 | -1
  readonly isIdempotent: boolean
  /** Pause after each full window of in-flight batches. Default: no pause. */
  readonly restMs?: number
  /** The producers' compression codec. Default: none. */
  readonly codec?: number
  readonly configs: Readonly<Record<string, string>>
}

/** The settings of the producer for one partition of a topic. */
export interface StreamShape extends TopicPlan {
  /** The stream ID, which is stored in each record to identify its producer. */
  readonly stream: number
  readonly topic: TopicName
  readonly partition: number
}

export function isCompacted({ configs }: TopicPlan): boolean {
  return configs['cleanup.policy']?.includes('compact') === true
}

/** Returns a retention config of the topic, or undefined if it is not set. The defaults delete nothing for hours. */
export function limitOf(
  { configs }: TopicPlan,
  name: 'retention.bytes' | 'retention.ms' | 'delete.retention.ms',
): number | undefined {
  const text = configs[name]
  return text === undefined ? undefined : Number(text)
}
