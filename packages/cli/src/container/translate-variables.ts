import { CommandError } from '../frame/command-error.ts'
import type { ContainerFiles } from './container-files.ts'
import type { Environment } from './settings.ts'

/** Bitnami's variables for SASL and TLS, without the prefix `KAFKA_`. */
const SASL = /^(CLIENT_(USERS|PASSWORDS)|(INTER_BROKER|CONTROLLER)_(USER|PASSWORD))$/
const TLS = /^(CERTIFICATE_PASSWORD|TLS_(TYPE|TRUSTSTORE_FILE|(\w+_)?CLIENT_AUTH))$/
/** Bitnami's other variables that are not broker configs. */
const OTHER =
  /^((KRAFT_)?CLUSTER_ID|INITIAL_CONTROLLERS|MOUNTED_CONF_DIR|ENABLE_KRAFT|KRAFT_BOOTSTRAP_SCRAM_USERS|CLIENT_(LISTENER_NAME|SASL_MECHANISM))$/

/** Names from early releases of Bitnami's image, which its later releases still accept. */
const oldNames: ReadonlyMap<string, string> = new Map([
  ['KAFKA_LOGS_DIRS', 'KAFKA_CFG_LOG_DIRS'],
  ['KAFKA_SEGMENT_BYTES', 'KAFKA_CFG_LOG_SEGMENT_BYTES'],
  ['KAFKA_MAX_MESSAGE_BYTES', 'KAFKA_CFG_MESSAGE_MAX_BYTES'],
  ['KAFKA_BROKER_USER', 'KAFKA_CLIENT_USERS'],
  ['KAFKA_BROKER_PASSWORD', 'KAFKA_CLIENT_PASSWORDS'],
])
const unsupported: readonly (readonly [RegExp, string])[] = [
  [
    /^(BROKER_ID|KAFKA_(NODE_ID|BROKER_ID|CONTROLLER_QUORUM_VOTERS))_COMMAND$/,
    'Export the value in the container\'s command instead, and then run "exec /run.sh".',
  ],
  [/^KAFKA_EXTRA_FLAGS$/, 'Set each override as a KAFKA_CFG_ variable instead.'],
]
const INIT_SCRIPTS = '/docker-entrypoint-initdb.d'

export interface Variables {
  /** The variables without those that only Bitnami's start scripts read. */
  readonly environment: Environment
  /** Whether a `KAFKA_CFG_` variable shows that the setup was written for Bitnami's image. */
  readonly isBitnami: boolean
  /** The variables of Bitnami's start scripts that are not empty, by their names without `KAFKA_`. */
  readonly sasl: ReadonlyMap<string, string>
  readonly tls: ReadonlyMap<string, string>
  readonly other: ReadonlyMap<string, string>
}

/**
 * Reads the variables as the start scripts of the other images do. Throws `CommandError` for a way to configure the
 * node that this image lacks, because it could hold security settings.
 */
export function translateVariables(given: Environment, files: ContainerFiles): Variables {
  const isBitnami = Object.keys(given).some((name) => name.startsWith('KAFKA_CFG_'))
  refuseUnsupported(given, isBitnami, files)
  const environment = new Map<string, string>()
  for (const [name, value = ''] of Object.entries(given)) {
    // The other images copy values into a properties file, in which a backslash continues the line.
    environment.set(escapeListenerName(name), value.replaceAll(/\\\r?\n[ \t]*/g, ''))
  }
  for (const [old, name] of oldNames) {
    const value = environment.get(old)
    if (value === undefined || (!isBitnami && name.startsWith('KAFKA_CFG_'))) continue
    environment.set(name, value).delete(old)
  }
  readFileVariables(environment, files)
  const take = (names: RegExp): Map<string, string> => {
    const taken = new Map<string, string>()
    for (const [name, value] of environment) {
      const short = name.replace(/^KAFKA_/, '')
      if (short === name || !names.test(short)) continue
      environment.delete(name)
      if (value !== '') taken.set(short, value)
    }
    return taken
  }
  const groups = { sasl: take(SASL), tls: take(TLS), other: take(OTHER) }
  return { ...groups, isBitnami, environment: Object.fromEntries(environment) }
}

function refuseUnsupported(given: Environment, isBitnami: boolean, files: ContainerFiles): void {
  for (const [names, advice] of unsupported) {
    const name = Object.keys(given).find((it) => given[it] && names.test(it))
    if (name !== undefined) throw new CommandError(`${name} is not supported. ${advice}`)
  }
  if (!isBitnami || !files.exists(INIT_SCRIPTS)) return
  throw new CommandError(
    `this image does not run the scripts in ${INIT_SCRIPTS}. Mount them elsewhere, run them in the container's ` +
      'command, and then run "exec /run.sh".',
  )
}

/** Bitnami's image keeps the underscore of these two listener names, which other variables must double. */
function escapeListenerName(name: string): string {
  return name.replace(/^(KAFKA_CFG_LISTENER_NAME_SASL)_(?=(SSL|PLAINTEXT)_)/, '$1__')
}

/** `NAME_FILE` names a file, usually a Docker secret, that holds the value of `NAME`. */
function readFileVariables(environment: Map<string, string>, files: ContainerFiles): void {
  for (const [name, path] of environment) {
    const short = /^KAFKA_(\w+)_FILE$/.exec(name)?.[1]
    if (short === undefined || path === '') continue
    const isKnown = [SASL, TLS, OTHER, /^(OPTS|CFG_SASL_ENABLED_MECHANISMS)$/].some((names) =>
      names.test(short),
    )
    if (!isKnown) continue
    const value = files.read(path)
    if (value === undefined) throw new CommandError(`${name} names a file that does not exist.`)
    environment.set(`KAFKA_${short}`, value.replace(/\n+$/, '')).delete(name)
  }
}
