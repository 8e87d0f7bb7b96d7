import type { NewTopic } from '@samsa/client'
import type * as api from '../../types/testing.d.ts'
import { checkInteger, rejectUnknownOptions } from '../options.ts'

/** Converts the public topic options to the admin client's form. */
export function newTopicOf(name: string, topic: number | api.TopicOptions = {}): NewTopic {
  if (typeof topic === 'number') return newTopicOf(name, { partitions: topic })
  rejectUnknownOptions(`topic ${name}`, topic, ['partitions', 'replicas', 'configs'])
  const { partitions = 1, replicas, configs = {} } = topic
  checkInteger(`topic ${name}`, 'partitions', partitions, 1)
  if (replicas !== undefined) checkInteger(`topic ${name}`, 'replicas', replicas, 1)
  const texts = Object.entries(configs).map(([key, value]) => [key, String(value)])
  return {
    name,
    partitions,
    ...(replicas === undefined ? {} : { replicationFactor: replicas }),
    configs: Object.fromEntries(texts) as Record<string, string>,
  }
}
