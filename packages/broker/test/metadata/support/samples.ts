import { chmodSync, cpSync, existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { apacheSamples } from '@samsa/testkit/apache-samples'

export interface ExpectedPartition {
  readonly partition: number
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly elr: readonly number[]
}

export interface ExpectedTopic {
  readonly id: string
  readonly configs: Readonly<Record<string, string>>
  readonly partitions: readonly ExpectedPartition[]
}

/**
 * The topics, ACLs and other metadata that the Admin client reported when the sample Apache Kafka cluster was
 * recorded.
 */
export interface Expected {
  readonly topics: Readonly<Record<string, ExpectedTopic>>
  /** The cluster's ACLs; a string instead of a list if the cluster has no authorizer. */
  readonly acls: readonly string[] | string
  readonly quotas: Readonly<Record<string, Readonly<Record<string, number>>>>
  readonly scram: Readonly<Record<string, readonly string[]>>
  readonly features: Readonly<Record<string, number>>
}

export interface Sample {
  readonly sample: string
  readonly node: string
  /** The log directory that Apache Kafka wrote. It is read-only. */
  readonly directory: string
  readonly expected: Expected
}

export function samples(): Sample[] {
  const found: Sample[] = []
  for (const sample of readdirSync(apacheSamples)) {
    const data = join(apacheSamples, sample, 'data')
    const reported = existsSync(join(apacheSamples, sample, 'expect'))
      ? 'expect'
      : 'expect-before-kill'
    const path = join(apacheSamples, sample, reported, 'metadata.json')
    const expected = JSON.parse(readFileSync(path, 'utf8')) as Expected
    for (const node of readdirSync(data)) {
      found.push({ sample, node, directory: join(data, node), expected })
    }
  }
  return found
}

/** Makes a writable copy of a sample log directory written by Apache Kafka. */
export function copySample({ directory }: Sample, to: string): void {
  cpSync(directory, to, { recursive: true })
  const names = readdirSync(to, { recursive: true, encoding: 'utf8' })
  for (const path of ['', ...names].map((name) => join(to, name))) {
    chmodSync(path, statSync(path).isDirectory() ? 0o755 : 0o644)
  }
}

export function propertyOf({ directory }: Sample, key: string): string {
  const text = readFileSync(join(directory, 'meta.properties'), 'utf8')
  return new RegExp(`^${key}=(.*)$`, 'm').exec(text)![1]!
}
