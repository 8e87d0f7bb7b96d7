import { failure, success, type Result } from '@samsa/base'
import type { SecurityProtocol } from './security-protocol.ts'
import { ConfigError } from './config-error.ts'
import { protocolInName } from './listener-protocols.ts'
import type { Endpoint } from './static-config.ts'

const protocols: readonly SecurityProtocol[] = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']
const secured: readonly string[] = ['SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

const ENDPOINT = /^(.*):\/\/\[?([0-9a-zA-Z\-%._:]*)\]?:(-?[0-9]+)$/
const PORT_MAX = 65_535

/** Security protocol by listener name, upper case. */
export type ProtocolMap = ReadonlyMap<string, SecurityProtocol>

/** The upper-case listener name in `NAME://host:port`; '' if there is no `://`. */
export function listenerNameOf(entry: string): string {
  return entry.slice(0, Math.max(entry.indexOf('://'), 0)).toUpperCase()
}

const MAP = 'listener.security.protocol.map'

function parseMapEntry(entry: string): Result<[string, SecurityProtocol], string> {
  const colon = entry.lastIndexOf(':')
  const name = entry.slice(0, Math.max(colon, 0)).trim().toUpperCase()
  const wanted = entry
    .slice(colon + 1)
    .trim()
    .toUpperCase()
  if (name === '') {
    return failure(`Error parsing configuration property '${MAP}': ${entry} is not NAME:PROTOCOL`)
  }
  const protocol = protocols.find((candidate) => candidate === wanted)
  if (protocol !== undefined) return success([name, protocol])
  return failure(
    `Invalid security protocol \`${wanted}\` defined in ${MAP}: it must be one of ${protocols.join(', ')}`,
  )
}

/**
 * Parses `listener.security.protocol.map`. If it is not set and no listener is named after a secure protocol,
 * controller listeners default to PLAINTEXT.
 */
export function parseProtocolMap(
  mapText: string,
  isGiven: boolean,
  controllerNames: readonly string[],
  listenerEntries: readonly string[],
): Result<ProtocolMap, string> {
  const map = new Map<string, SecurityProtocol>()
  for (const entry of mapText.split(',')) {
    if (entry.trim() === '') continue
    const parsed = parseMapEntry(entry)
    if (!parsed.ok) return parsed
    map.set(...parsed.value)
  }
  const names = [...controllerNames, ...listenerEntries.map(listenerNameOf)]
  if (!isGiven && !names.some((name) => secured.includes(name))) {
    for (const name of controllerNames) {
      if (name !== 'PLAINTEXT') map.set(name, 'PLAINTEXT')
    }
  }
  return success(map)
}

/**
 * Suggests an entry for `listener.security.protocol.map`. It suggests PLAINTEXT only if nothing indicates that the
 * node should be secured.
 */
function mappingAdvice(name: string, entries: readonly string[], map: ProtocolMap): string {
  const promised = protocolInName(name)
  // A listener named SASL or OAUTH may use TLS too, so suggest SASL_SSL unless the name contains PLAINTEXT.
  const isCertain = promised !== 'SASL_PLAINTEXT' || name.includes('PLAINTEXT')
  if (promised !== undefined) return `add ${name}:${isCertain ? promised : 'SASL_SSL'} to ${MAP}`
  const hasSecured = entries
    .map(listenerNameOf)
    .some((other) => secured.includes(map.get(other) ?? protocolInName(other) ?? ''))
  if (!hasSecured || name === 'PLAINTEXT') return `add ${name}:PLAINTEXT to ${MAP}`
  return `add it to ${MAP} with SSL, SASL_SSL, SASL_PLAINTEXT or, for no encryption and no login, PLAINTEXT`
}

function parseEndpoint(
  key: string,
  entry: string,
  entries: readonly string[],
  map: ProtocolMap,
  controllerNames: readonly string[],
): Result<Endpoint, ConfigError> {
  const invalid = (why: string): Result<Endpoint, ConfigError> =>
    failure(new ConfigError('CONFIG_INVALID', key, `Error in ${key}: ${why}.`))

  const [, rawName, host = '', portText] = ENDPOINT.exec(entry) ?? []
  if (rawName === undefined || rawName === '') {
    return invalid(
      `Unable to parse ${entry} to a broker endpoint; it must look like NAME://host:port`,
    )
  }
  const port = Number(portText)
  if (!(port >= 0 && port <= PORT_MAX)) {
    return invalid(`The port of ${entry} must be between 0 and ${PORT_MAX}`)
  }
  const name = rawName.toUpperCase()
  const securityProtocol = map.get(name)
  if (securityProtocol === undefined) {
    return invalid(
      `No security protocol defined for listener ${name}; ${mappingAdvice(name, entries, map)}`,
    )
  }
  const isController = controllerNames.some((listed) => listed.toUpperCase() === name)
  return success({ name, host, port, securityProtocol, isController })
}

const isIpv4 = (host: string): boolean => /^\d+\.\d+\.\d+\.\d+$/.test(host)
const isIpv6 = (host: string): boolean => host.includes(':')

/** Finds a listener that reuses a port. As in Kafka, an IPv4 and an IPv6 listener may share one. */
function sharesPort(endpoints: readonly Endpoint[]): Endpoint | undefined {
  return endpoints.find((one, index) =>
    endpoints.slice(0, index).some((other) => {
      const isPair =
        (isIpv4(one.host) && isIpv6(other.host)) || (isIpv6(one.host) && isIpv4(other.host))
      return one.port !== 0 && one.port === other.port && !isPair
    }),
  )
}

/** Parses `listeners` (which need distinct ports) or `advertised.listeners`, and reports all errors at once. */
export function parseEndpoints(
  key: 'listeners' | 'advertised.listeners',
  entries: readonly string[],
  map: ProtocolMap,
  controllerNames: readonly string[],
): Result<readonly Endpoint[], readonly ConfigError[]> {
  const results = entries.map((entry) => parseEndpoint(key, entry, entries, map, controllerNames))
  const errors = results.flatMap((result) => (result.ok ? [] : [result.failure]))
  if (errors.length > 0) return failure(errors)

  const endpoints = results.flatMap((result) => (result.ok ? [result.value] : []))
  const shown = `${key}: ${entries.join(',')}`
  if (new Set(endpoints.map(({ name }) => name)).size < endpoints.length) {
    const message = `Each listener must have a different name, ${shown}`
    return failure([new ConfigError('CONFIG_CONFLICT', key, message)])
  }
  const shared = key === 'listeners' ? sharesPort(endpoints) : undefined
  if (shared === undefined) return success(endpoints)
  const message =
    `Each listener must have a different port, unless one has an IPv4 and the other an IPv6 ` +
    `address, ${shown}, port: ${shared.port}`
  return failure([new ConfigError('CONFIG_CONFLICT', key, message)])
}
