import type { ServiceContext } from '@samsa/service'
import type { HttpRequest } from '@samsa/service/http'
import {
  createLoginCache,
  type LoginParts,
  type LoginSettings,
  withLogin,
} from '@samsa/service/login'
import { type Caller, KafkaClients } from '../kafka/kafka-clients.ts'
import type { SendTotals } from '../kafka/record-sender.ts'
import { ClientStats } from '../metrics/client-stats.ts'

/** Provides each HTTP request with Kafka clients: the bridge's own or, if login is on, those of its user. */
export interface Callers {
  readonly totals: SendTotals
  /** Authenticates an HTTP request and returns its user. Throws or rejects with `LoginError`. */
  identify(request: HttpRequest): Caller | Promise<Caller>
  /** Closes all users' Kafka clients, after waiting up to `graceMs` for pending records to be acknowledged. */
  close(graceMs: number): Promise<void>
}

export function createCallers(
  context: ServiceContext,
  settings: LoginSettings | undefined,
  streams: NonNullable<LoginParts<KafkaClients>['streams']>,
): Callers {
  const { doors, logger, kafka } = context
  const totals = {
    stats: new ClientStats(kafka.producer.clientId, '', doors.clock),
    bufferedBytes: 0,
  }
  if (settings === undefined) {
    const clients = new KafkaClients(kafka, totals, logger)
    const everyone = { owner: '', clients, isUsable: () => true }
    return { totals, identify: () => everyone, close: (graceMs) => clients.close(graceMs) }
  }
  const cache = createLoginCache(context, settings, {
    streams,
    createClients: (sasl) => new KafkaClients(withLogin(kafka, sasl), totals, logger),
  })
  return {
    totals,
    identify: ({ headers, remoteAddress }) =>
      cache.authenticate(headers['authorization']?.toString() ?? '', remoteAddress),
    close: (graceMs) => cache.close(graceMs),
  }
}
