import { type Clock, type Logger, LogThrottle } from '@samsa/base'

const TLS_HANDSHAKE = 0x16
const TLS_MAJOR_VERSION = 3
const httpBeginnings: ReadonlySet<string> = new Set(
  ['GET ', 'HEAD', 'POST', 'PUT ', 'DELETE', 'OPTIONS', 'PATCH', 'CONNECT', 'TRACE', 'PRI *'].map(
    (method) => method.slice(0, 4),
  ),
)

export type ForeignProtocol = 'TLS' | 'PLAINTEXT' | 'HTTP' | 'SASL'

/** API key of SaslHandshake. A client that sends it is configured for SASL. */
export const SASL_HANDSHAKE_KEY = 17

/** Identifies TLS or HTTP from the first four bytes of a connection, when they are not a valid frame size. */
export function foreignProtocol(prefix: Uint8Array): ForeignProtocol | undefined {
  if (prefix[0] === TLS_HANDSHAKE && prefix[1] === TLS_MAJOR_VERSION) return 'TLS'
  return httpBeginnings.has(String.fromCharCode(...prefix)) ? 'HTTP' : undefined
}

const advice: Readonly<Record<ForeignProtocol, string>> = {
  TLS: "closed a TLS connection to a plaintext listener: set the client's security.protocol to PLAINTEXT",
  SASL: 'a client attempted SASL on a listener without SASL: set its security.protocol to PLAINTEXT',
  PLAINTEXT:
    "closed a plaintext connection to a TLS listener: set the client's security.protocol to SSL or SASL_SSL",
  HTTP: 'closed an HTTP connection to a Kafka listener: the client is using the wrong port',
}

const LOG_INTERVAL_MS = 60_000

/** Logs clients that use the wrong protocol, at most once a minute per protocol, because they retry. */
export class ForeignProtocolLog {
  readonly #logger: Pick<Logger, 'log'>
  readonly #throttle: LogThrottle

  constructor(clock: Clock, logger: Pick<Logger, 'log'>) {
    this.#logger = logger
    this.#throttle = new LogThrottle(clock, LOG_INTERVAL_MS)
  }

  report(protocol: ForeignProtocol, listener: string, client: string): void {
    if (!this.#throttle.take(protocol)) return
    this.#logger.log('info', advice[protocol], { listener, client })
  }
}
