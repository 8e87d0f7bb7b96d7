import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { runTool } from './run-tool.ts'

/** The Apache Kafka release that benchmarks compare with, unless KAFKA_VERSION is set. */
export const APACHE_VERSION_DEFAULT = '4.4.0'

export interface ApacheKit {
  /** The directory in SAMSA_PEERS_KIT. */
  readonly directory: string
  /** Path of the script that runs Apache Kafka's server and tools. */
  readonly kafka: string
  /** The version that Apache Kafka itself reports. */
  readonly version: string
}

let opened: Promise<ApacheKit> | undefined

/** Returns the kit that runs Apache Kafka, which downloads the release on first use. Rejects if there is no kit. */
export function apacheKit(): Promise<ApacheKit> {
  return (opened ??= open())
}

/** Returns the version of Apache Kafka, or undefined if this process has not used it. */
export async function usedApacheVersion(): Promise<string | undefined> {
  return (await opened)?.version
}

async function open(): Promise<ApacheKit> {
  const directory = process.env['SAMSA_PEERS_KIT']
  if (directory === undefined || !existsSync(join(directory, 'kafka'))) {
    throw new Error(
      'cannot compare with Apache Kafka: set SAMSA_PEERS_KIT to the directory of the kit that runs it',
    )
  }
  process.env['KAFKA_VERSION'] ??= APACHE_VERSION_DEFAULT
  const kafka = join(directory, 'kafka')
  const output = await runTool(kafka, ['tool', 'kafka-topics', '--version'])
  const version = /^\d\S+/m.exec(output)?.[0]
  if (version === undefined) throw new Error(`kafka-topics --version printed no version: ${output}`)
  return { directory, kafka, version }
}
