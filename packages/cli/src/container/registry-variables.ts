import type { GivenSetting } from '@samsa/service'
import { CommandError } from '../frame/command-error.ts'
import type { Environment } from './settings.ts'

const PREFIX = 'SCHEMA_REGISTRY_'
const BOOTSTRAP = `${PREFIX}KAFKASTORE_BOOTSTRAP_SERVERS`
const ZOOKEEPER = `${PREFIX}KAFKASTORE_CONNECTION_URL`
/** The variables, without the prefix, for the JVM, Log4j, ZooKeeper and the start scripts of Confluent's image. */
const NO_PROPERTY =
  /^((\w+_)?OPTS|(JMX|CUB|(TOOLS_)?LOG4J2?)_\w+|KAFKASTORE_(CONNECTION_URL|ZK_\w+)|URL)$/
/** What Kubernetes sets for a Service named `schema-registry`. */
const SERVICE_LINK = /^(SERVICE_(HOST|PORT)(_\w+)?=|PORT_\d+_|PORT=tcp:)/
/** An empty value turns off the check of host names here. Elsewhere it usually comes from an unset Compose variable. */
const MAY_BE_EMPTY = /_ENDPOINT_IDENTIFICATION_ALGORITHM$/
const separators: Readonly<Record<string, string>> = { _: '.', __: '_', ___: '-' }

/** Reads the variables of `confluentinc/cp-schema-registry` as properties. Throws `CommandError`. */
export function readRegistryVariables(environment: Environment): GivenSetting[] {
  if (environment[ZOOKEEPER] && !environment[BOOTSTRAP]) {
    throw new CommandError(
      `${ZOOKEEPER} is not supported, because Samsa does not use ZooKeeper. Set ${BOOTSTRAP} to the brokers instead, such as kafka:29092.`,
    )
  }
  return Object.keys(environment)
    .filter((variable) => variable.startsWith(PREFIX))
    .sort()
    .flatMap((variable) => {
      const name = variable.slice(PREFIX.length)
      // Confluent's image copies values into a properties file, in which a backslash continues the line.
      const value = environment[variable]?.replaceAll(/\\\r?\n[ \t]*/g, '').trim()
      if (value === undefined || (value === '' && !MAY_BE_EMPTY.test(name))) return []
      if (NO_PROPERTY.test(name) || SERVICE_LINK.test(`${name}=${value}`)) return []
      const key = name.toLowerCase().replaceAll(/_{1,3}/g, (run) => separators[run]!)
      return [{ key, value, source: `environment variable ${variable}` }]
    })
}
