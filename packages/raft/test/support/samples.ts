import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { apacheSamples } from '@samsa/testkit/apache-samples'

export interface SampleLog {
  readonly sample: string
  readonly node: string
  /** The read-only `__cluster_metadata-0` directory that Apache Kafka wrote. */
  readonly directory: string
  /** The output of kafka-dump-log for the directory's files. */
  readonly dump: string
}

export function sampleLogs(): SampleLog[] {
  const logs: SampleLog[] = []
  for (const sample of readdirSync(apacheSamples)) {
    const data = join(apacheSamples, sample, 'data')
    for (const node of readdirSync(data)) {
      const directory = join(data, node, '__cluster_metadata-0')
      const dump = join(apacheSamples, sample, 'dump', node, '__cluster_metadata-0')
      logs.push({ sample, node, directory, dump })
    }
  }
  return logs
}

/** A record as kafka-dump-log prints it: offset, type and fields. */
export interface DumpedRecord {
  readonly offset: number
  readonly type: string
  readonly version: number
  readonly data: Readonly<Record<string, unknown>>
}

/** Parses the metadata records and control records of a dump. */
export function dumpedRecords(path: string): DumpedRecord[] {
  const records: DumpedRecord[] = []
  for (const line of readFileSync(path, 'utf8').split('\n')) {
    const match = /^\| offset: (\d+) .* headerKeys: \[\] (\w+):? ?(\{.*\})$/.exec(line)
    if (match === null) continue
    const [offset, kind, json] = [Number(match[1]), match[2]!, JSON.parse(match[3]!) as object]
    if (kind === 'payload') records.push({ offset, ...(json as Omit<DumpedRecord, 'offset'>) })
    else {
      const data = json as Record<string, unknown>
      records.push({ offset, type: kind, version: data['version'] as number, data })
    }
  }
  return records
}
