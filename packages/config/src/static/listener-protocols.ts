import type { GivenValue } from './given-values.ts'
import type { SecurityProtocol } from './security-protocol.ts'
import type { ConfigWarning, StaticConfig } from './static-config.ts'

const MAP = 'listener.security.protocol.map'

/** The security protocol that a listener's name suggests, as `SASL_SSL` or `EXTERNAL_TLS` do; undefined if none. */
export function protocolInName(listenerName: string): SecurityProtocol | undefined {
  const words = listenerName.split(/[^A-Z]+/)
  const has = (pattern: RegExp): boolean => words.some((word) => pattern.test(word))
  if (has(/^(NO|NON|WITHOUT)$/)) return undefined
  const hasTls = has(/^(SASL)?(SSL|M?TLS)$/)
  if (!has(/^(SASL(SSL|TLS|PLAINTEXT)?|SCRAM|OAUTH)$/)) return hasTls ? 'SSL' : undefined
  return hasTls ? 'SASL_SSL' : 'SASL_PLAINTEXT'
}

/** Warns about each listener whose protocol lacks the TLS or SASL that its name suggests. */
export function weakProtocolWarnings(
  config: Pick<StaticConfig, 'controllerListenerNames' | 'listeners' | 'securityProtocols'>,
  given: ReadonlyMap<string, GivenValue>,
): ConfigWarning[] {
  const names = [...config.listeners.map(({ name }) => name), ...config.controllerListenerNames]
  return [...new Set(names)].flatMap((name) => {
    const [promised, actual] = [protocolInName(name), config.securityProtocols.get(name)]
    if (promised === undefined || actual === undefined) return []
    const lacks = (part: string): boolean => promised.includes(part) && !actual.includes(part)
    const missing = [
      ...(lacks('SSL') ? ['are not encrypted'] : []),
      ...(lacks('SASL') ? ['need no SASL login'] : []),
    ]
    if (missing.length === 0) return []
    const wanted = actual === 'PLAINTEXT' ? promised : 'SASL_SSL'
    const message = `Listener ${name} uses the protocol ${actual}: despite its name, its connections ${missing.join(' and ')}. If that is not intended, set ${name}:${wanted} in ${MAP}.`
    return [{ key: MAP, source: given.get(MAP)?.source ?? 'default', message }]
  })
}
