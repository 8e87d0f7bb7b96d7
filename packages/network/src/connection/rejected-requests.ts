import { addressText, type Clock, type Logger } from '@samsa/base'
import { apisByKey } from '@samsa/protocol'
import type { ConnectionInfo } from './connection-info.ts'

const INTERVAL_MS = 60_000
const LINES_PER_INTERVAL_MAX = 20
/**
 * Offset of the client id, after the API key, version, correlation id and client id length, in every header
 * version.
 */
const CLIENT_ID_POSITION = 10
const CLIENT_ID_BYTES_MAX = 256

/**
 * Logs why a connection was closed for an unsupported or malformed request. The protocol has no error response for
 * this, so the log is the only explanation. Clients retry, so repeats of a message are logged only once a minute.
 */
export class RejectedRequestLog {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #logger: Pick<Logger, 'log'>
  readonly #logged = new Set<string>()
  #intervalStartMs = -Infinity

  constructor(clock: Pick<Clock, 'monotonicMs'>, logger: Pick<Logger, 'log'>) {
    this.#clock = clock
    this.#logger = logger
  }

  warn(
    reason: string,
    { listenerName, remote }: Pick<ConnectionInfo, 'listenerName' | 'remote'>,
    frame?: Uint8Array,
  ): void {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#intervalStartMs >= INTERVAL_MS) {
      this.#intervalStartMs = nowMs
      this.#logged.clear()
    }
    if (this.#logged.size >= LINES_PER_INTERVAL_MAX) return
    const header = frame === undefined ? {} : readHeaderFields(frame)
    const subject = JSON.stringify([remote.host, header])
    if (this.#logged.has(subject)) return
    this.#logged.add(subject)
    this.#logger.log('warn', 'closed a connection because of an unsupported or invalid request', {
      reason,
      ...header,
      client: addressText(remote),
      listener: listenerName,
    })
  }
}

/** Reads as many request header fields as a rejected frame contains, so that they can be logged. */
function readHeaderFields(frame: Uint8Array): object {
  const bytes = Buffer.from(frame.buffer, frame.byteOffset, frame.length)
  if (bytes.length < CLIENT_ID_POSITION) return {}
  const apiKey = bytes.readInt16BE(0)
  const declared = bytes.readInt16BE(CLIENT_ID_POSITION - 2)
  // The frame does not start with a request header. It may be a bare SASL token containing a password, so log
  // nothing.
  if (CLIENT_ID_POSITION + declared > bytes.length) return {}
  const length = Math.min(declared, CLIENT_ID_BYTES_MAX)
  return {
    api: apisByKey[apiKey]?.name ?? apiKey,
    version: bytes.readInt16BE(2),
    clientId:
      length < 0 ? null : bytes.toString('utf8', CLIENT_ID_POSITION, CLIENT_ID_POSITION + length),
  }
}
