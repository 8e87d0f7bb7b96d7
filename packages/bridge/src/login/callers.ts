import { Admin } from '@samsa/client'
import type { ServiceContext } from '@samsa/service'
import type { HttpRequest } from '@samsa/service/http'
import { type Caller, KafkaClients, withLogin } from '../kafka/kafka-clients.ts'
import type { SendTotals } from '../kafka/record-sender.ts'
import { ClientStats } from '../metrics/client-stats.ts'
import type { LoginSettings } from './credentials.ts'
import { LoginCache, type LoginParts } from './login-cache.ts'

/** Provides each HTTP request with Kafka clients: the bridge's own or, if login is on, those of its user. */
export interface Callers {
  readonly totals: SendTotals
  /** Authenticates an HTTP request and returns its user. Throws or rejects with `BridgeError`. */
  identify(request: HttpRequest): Caller | Promise<Caller>
  /** Closes all users' Kafka clients, after waiting up to `graceMs` for pending records to be acknowledged. */
  close(graceMs: number): Promise<void>
}

export function createCallers(
  { doors, logger, kafka }: ServiceContext,
  settings: LoginSettings | undefined,
  streams: LoginParts['streams'],
): Callers {
  const { clock, random } = doors
  const totals = { stats: new ClientStats(kafka.producer.clientId, '', clock), bufferedBytes: 0 }
  if (settings === undefined) {
    const clients = new KafkaClients(kafka, totals, logger)
    const everyone = { owner: '', clients, isUsable: () => true }
    return { totals, identify: () => everyone, close: (graceMs) => clients.close(graceMs) }
  }
  const connecting = new Set<Admin>()
  const cache = new LoginCache(settings, {
    clock,
    random,
    logger,
    streams,
    createClients: (sasl) => new KafkaClients(withLogin(kafka, sasl), totals, logger),
    logIn: (sasl) => {
      const admin = new Admin(withLogin(kafka, sasl).admin)
      connecting.add(admin)
      return admin.connect().finally(() => {
        connecting.delete(admin)
        admin.close()
      })
    },
  })
  return {
    totals,
    identify: ({ headers, remoteAddress }) =>
      cache.authenticate(headers['authorization']?.toString() ?? '', remoteAddress),
    close: (graceMs) => {
      for (const admin of connecting) admin.close()
      return cache.close(graceMs)
    },
  }
}
