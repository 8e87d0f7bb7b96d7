import { installKafka, type KafkaRelease } from '@samsa/test/peers/kafka'

/** The Apache Kafka release that benchmarks compare with, unless KAFKA_VERSION is set. */
export const APACHE_VERSION_DEFAULT = '4.4.0'

let opened: Promise<KafkaRelease> | undefined

/** Returns the Apache Kafka release to compare with, and installs it on first use. */
export function apacheRelease(): Promise<KafkaRelease> {
  process.env['KAFKA_VERSION'] ??= APACHE_VERSION_DEFAULT
  return (opened ??= installKafka())
}

/** Returns the version of Apache Kafka, or undefined if this process has not used it. */
export async function usedApacheVersion(): Promise<string | undefined> {
  return (await opened)?.version
}
