import { type Clock, type Logger, LogThrottle } from '@samsa/base'

const TLS_HANDSHAKE = 0x16
const TLS_MAJOR_VERSION = 3
const httpBeginnings: ReadonlySet<string> = new Set(
  ['GET ', 'HEAD', 'POST', 'PUT ', 'DELETE', 'OPTIONS', 'PATCH', 'CONNECT', 'TRACE', 'PRI *'].map(
    (method) => method.slice(0, 4),
  ),
)

export type ForeignProtocol = 'TLS' | 'PLAINTEXT' | 'HTTP' | 'SASL'

/** SaslHandshake: no client begins with it where it does not want to log in. */
export const SASL_HANDSHAKE_KEY = 17

/** Whose the first four bytes of a connection are, where they are no size of a frame that we would take. */
export function foreignProtocol(prefix: Uint8Array): ForeignProtocol | undefined {
  if (prefix[0] === TLS_HANDSHAKE && prefix[1] === TLS_MAJOR_VERSION) return 'TLS'
  return httpBeginnings.has(String.fromCharCode(...prefix)) ? 'HTTP' : undefined
}

const advice: Readonly<Record<ForeignProtocol, string>> = {
  TLS: 'a client speaks TLS to a listener without it, and is closed: set its security.protocol to PLAINTEXT',
  SASL: 'a client wants to log in (SASL) at a listener without it: set its security.protocol to PLAINTEXT',
  PLAINTEXT:
    'a client speaks plain text to a listener with TLS, and is closed: set its security.protocol to SSL or SASL_SSL',
  HTTP: "a client speaks HTTP to a listener of Kafka's protocol, and is closed: it has the wrong port",
}

const LOG_INTERVAL_MS = 60_000

/** Tells who speaks another protocol than ours: each of them once a minute at most, since they try again. */
export class ForeignProtocolLog {
  readonly #logger: Pick<Logger, 'log'>
  readonly #throttle: LogThrottle

  constructor(clock: Clock, logger: Pick<Logger, 'log'>) {
    this.#logger = logger
    this.#throttle = new LogThrottle(clock, LOG_INTERVAL_MS)
  }

  met(protocol: ForeignProtocol, listener: string, client: string): void {
    if (!this.#throttle.take(protocol)) return
    this.#logger.log('info', advice[protocol], { listener, client })
  }
}
