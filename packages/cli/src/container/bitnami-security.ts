import { splitList } from '@samsa/base'
import { CommandError } from '../frame/command-error.ts'
import type { ContainerFiles } from './container-files.ts'
import { formatJaasEntry, type Login } from './jaas-entry.ts'
import { nameOf, protocolOf } from './listener-list.ts'
import type { Settings } from './settings.ts'
import type { Variables } from './translate-variables.ts'

const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
const MECHANISMS = 'sasl.enabled.mechanisms'
/** The logins that nodes use with each other: the variables' prefix, the default user and the key of the mechanism. */
const nodeLogins = {
  INTER_BROKER: { name: 'user', key: 'sasl.mechanism.inter.broker.protocol' },
  CONTROLLER: { name: 'controller_user', key: 'sasl.mechanism.controller.protocol' },
} as const
type NodeLoginKind = keyof typeof nodeLogins

export interface ScramLogin extends Login {
  readonly mechanism: string
}

export interface BitnamiSetup {
  readonly settings: Settings
  readonly variables: Variables
  readonly files: ContainerFiles
  /** Whether the user mounted a `server.properties`, to which Bitnami's image adds nothing. */
  readonly hasFile: boolean
}

/** The directories in which Bitnami's image looks for mounted files, by precedence. */
export function configDirectoriesOf({ other }: Variables): string[] {
  return [other.get('MOUNTED_CONF_DIR') ?? '/bitnami/kafka/config', '/opt/bitnami/kafka/config']
}

/**
 * Turns Bitnami's users, passwords and certificates into defaults, which the user's own configs override. Unlike
 * Bitnami's image, it has no default password. Throws `CommandError` if a listener needs one that is missing.
 */
export function applyBitnamiSecurity(setup: BitnamiSetup): {
  scramLogins: ScramLogin[]
  warnings: string[]
} {
  const { settings, variables, hasFile } = setup
  const names = splitList(settings.value('listeners')).map(nameOf)
  const sasl = names.filter((name) => protocolOf(settings, name).startsWith('SASL_'))
  const tls = names.filter((name) => protocolOf(settings, name).endsWith('SSL'))
  const warnings: string[] = []
  // A dedicated controller creates the SCRAM users of the brokers' listeners.
  const hasUsers = sasl.length > 0 || settings.value('process.roles') === 'controller'
  if (!hasUsers) warnings.push(...describeUnused(settings, variables.sasl, 'SASL'))
  if (tls.length === 0) warnings.push(...describeUnused(settings, variables.tls, 'TLS'))
  else if (variables.tls.size > 0 || !hasFile) configureTls(setup, tls)

  const jaasFile = findFile(setup, 'kafka_jaas.conf')
  if (jaasFile !== undefined) settings.defaults.set('samsa.jaas.file', jaasFile)
  const isImplied = variables.isBitnami && !hasFile
  if (!hasUsers || (variables.sasl.size === 0 && !isImplied)) return { scramLogins: [], warnings }
  if (sasl.length > 0) settings.defaults.set(MECHANISMS, mechanisms.join())
  const usesOtherFile = variables.sasl.size === 0 && settings.given('samsa.jaas.file') !== undefined
  if (jaasFile === undefined && !usesOtherFile) for (const name of sasl) configureJaas(setup, name)
  return { scramLogins: listScramLogins(setup), warnings }
}

/** The image's default listeners are open to everyone, which is not what a user who sets passwords expects. */
function describeUnused(
  settings: Settings,
  variables: ReadonlyMap<string, string>,
  protocol: string,
): string[] {
  if (variables.size === 0) return []
  const names = [...variables.keys()].map((name) => `KAFKA_${name}`).join(', ')
  const problem = `no listener uses ${protocol}, so these variables protect nothing: ${names}.`
  if (settings.choosesProtocols) return [`As configured, ${problem}`]
  throw new CommandError(
    `${problem} Set KAFKA_CFG_LISTENERS and KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP, or remove the variables.`,
  )
}

function findFile({ variables, files }: BitnamiSetup, name: string): string | undefined {
  return configDirectoriesOf(variables)
    .map((directory) => `${directory}/${name}`)
    .find((path) => files.exists(path))
}

function configureTls(setup: BitnamiSetup, listeners: readonly string[]): void {
  const { settings, variables, files } = setup
  const { defaults } = settings
  const { tls } = variables
  const type = tls.get('TLS_TYPE')?.toUpperCase() ?? 'JKS'
  if (type !== 'JKS' && type !== 'PEM') throw new CommandError('KAFKA_TLS_TYPE must be JKS or PEM.')
  const ending = type.toLowerCase()
  if (tls.size === 0 && findFile(setup, 'certs/kafka.keystore.jks') === undefined) return
  const requireFile = (name: string): string => {
    const path = findFile(setup, `certs/${name}`)
    if (path !== undefined) return path
    const directory = `${configDirectoriesOf(variables)[0]}/certs`
    throw new CommandError(`a listener uses TLS, but ${name} is missing. Mount it in ${directory}.`)
  }
  const isGiven = (...keys: string[]) => keys.some((key) => settings.given(key) !== undefined)
  const password = tls.get('CERTIFICATE_PASSWORD')
  if (!isGiven('ssl.keystore.location', 'ssl.keystore.key')) {
    const keystore = requireFile(`kafka.keystore.${ending}`)
    if (type === 'JKS') defaults.set('ssl.keystore.location', keystore)
    else {
      defaults.set('ssl.keystore.certificate.chain', files.read(keystore) ?? '')
      defaults.set('ssl.keystore.key', files.read(requireFile('kafka.keystore.key')) ?? '')
    }
  }
  if (!isGiven('ssl.truststore.location', 'ssl.truststore.certificates')) {
    const path = tls.get('TLS_TRUSTSTORE_FILE') ?? requireFile(`kafka.truststore.${ending}`)
    defaults.set('ssl.truststore.location', path)
  }
  defaults.set('ssl.keystore.type', type).set('ssl.truststore.type', type)
  if (password !== undefined) {
    const stores = type === 'JKS' ? ['key', 'keystore', 'truststore'] : ['key']
    for (const store of stores) defaults.set(`ssl.${store}.password`, password)
  }
  defaults.set('ssl.client.auth', tls.get('TLS_CLIENT_AUTH') ?? 'required')
  for (const [name, value] of tls) {
    const listener = /^TLS_(\w+)_CLIENT_AUTH$/.exec(name)?.[1]
    if (listener === undefined) continue
    if (!listeners.includes(listener)) {
      throw new CommandError(`KAFKA_${name} names no TLS listener. Use one of ${listeners.join()}.`)
    }
    defaults.set(`listener.name.${listener.toLowerCase()}.ssl.client.auth`, value)
  }
}

function configureJaas({ settings, variables }: BitnamiSetup, listener: string): void {
  const prefix = `listener.name.${listener.toLowerCase()}.`
  const kind = nodeLoginKindOf(settings, listener)
  const controllerMechanism = settings.given(nodeLogins.CONTROLLER.key)
  if (kind === 'CONTROLLER' && controllerMechanism !== undefined) {
    settings.defaults.set(prefix + MECHANISMS, controllerMechanism)
  }
  const enabled = splitList(settings.value(prefix + MECHANISMS) ?? settings.value(MECHANISMS))
  for (const mechanism of mechanisms.filter((it) => enabled.includes(it))) {
    const key = `${prefix}${mechanism.toLowerCase()}.sasl.jaas.config`
    if (settings.given(key) !== undefined) continue
    const own = kind === undefined ? undefined : nodeLoginOf(variables, kind)
    const clients = kind === 'CONTROLLER' ? [] : clientLoginsOf(variables)
    const logsIn = kind !== undefined && settings.given(nodeLogins[kind].key) === mechanism
    // SCRAM can start without users, because they can be created later.
    if (own === undefined && (logsIn || (mechanism === 'PLAIN' && clients.length === 0))) {
      const missing = logsIn ? `KAFKA_${kind}_PASSWORD` : 'KAFKA_CLIENT_PASSWORDS'
      throw new CommandError(
        `listener ${listener} uses ${mechanism}, and this image has no default password. Set ${missing}.`,
      )
    }
    settings.defaults.set(key, formatJaasEntry(mechanism, own, clients))
  }
}

function nodeLoginKindOf(settings: Settings, listener: string): NodeLoginKind | undefined {
  const controllers = splitList(settings.value('controller.listener.names')).map(nameOf)
  if (controllers.includes(listener)) return 'CONTROLLER'
  const interBroker =
    settings.given('inter.broker.listener.name') ?? settings.given('security.inter.broker.protocol')
  return interBroker?.toUpperCase() === listener ? 'INTER_BROKER' : undefined
}

function nodeLoginOf({ sasl }: Variables, kind: NodeLoginKind): Login | undefined {
  const password = sasl.get(`${kind}_PASSWORD`)
  if (password === undefined) return undefined
  return { name: sasl.get(`${kind}_USER`) ?? nodeLogins[kind].name, password }
}

function clientLoginsOf({ sasl }: Variables): Login[] {
  const split = (list = ''): string[] => list.split(/[,;\s]+/).filter((item) => item !== '')
  const passwords = split(sasl.get('CLIENT_PASSWORDS'))
  const names = split(sasl.get('CLIENT_USERS') ?? (passwords.length > 0 ? 'user' : ''))
  if (names.length !== passwords.length) {
    throw new CommandError(
      `KAFKA_CLIENT_USERS has ${names.length} entries and KAFKA_CLIENT_PASSWORDS has ${passwords.length}. Give ` +
        'each user one password, without commas, semicolons or spaces.',
    )
  }
  return names.map((name, index) => ({ name, password: passwords[index]! }))
}

/** A node's own login replaces a client's of the same name, so that the nodes can always reach each other. */
function listScramLogins({ settings, variables }: BitnamiSetup): ScramLogin[] {
  const enabled = [
    settings.value(MECHANISMS) ?? mechanisms.join(),
    ...splitList(settings.value('listeners')).map((item) =>
      settings.given(`listener.name.${nameOf(item).toLowerCase()}.${MECHANISMS}`),
    ),
  ].flatMap((list) => splitList(list))
  return mechanisms.slice(1).flatMap((mechanism) => {
    const clients = enabled.includes(mechanism) ? clientLoginsOf(variables) : []
    const nodes = (['INTER_BROKER', 'CONTROLLER'] as const)
      .filter((kind) => settings.given(nodeLogins[kind].key) === mechanism)
      .flatMap((kind) => nodeLoginOf(variables, kind) ?? [])
    const passwords = new Map([...clients, ...nodes].map(({ name, password }) => [name, password]))
    return [...passwords].map(([name, password]) => ({ mechanism, name, password }))
  })
}
