import { Admin } from '@samsa/client'
import type { SaslLogin } from '@samsa/security'
import type { KafkaClientOptions, ServiceContext } from '../definition.ts'
import type { LoginSettings } from './credentials.ts'
import { type LoginClients, LoginCache, type LoginParts } from './login-cache.ts'

/** Gives the Kafka clients an HTTP user's SASL login. Login failures go to that user and are not logged. */
export function withLogin(options: KafkaClientOptions, login: SaslLogin): KafkaClientOptions {
  const { admin, producer, consumer } = options
  return {
    admin: { ...admin, security: { tls: admin.security?.tls, login } },
    producer: { ...producer, security: { tls: producer.security?.tls, login } },
    consumer: { ...consumer, security: { tls: consumer.security?.tls, login } },
  }
}

/** Creates a cache that verifies credentials with the service's cluster. Closing it ends the pending logins. */
export function createLoginCache<Clients extends LoginClients>(
  { doors, logger, kafka }: ServiceContext,
  settings: LoginSettings,
  parts: Pick<LoginParts<Clients>, 'createClients' | 'streams'>,
): Pick<LoginCache<Clients>, 'authenticate' | 'close'> {
  const connecting = new Set<Admin>()
  const cache = new LoginCache(settings, {
    ...parts,
    clock: doors.clock,
    random: doors.random,
    logger,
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
    authenticate: (...given) => cache.authenticate(...given),
    close: (graceMs) => {
      for (const admin of connecting) admin.close()
      return cache.close(graceMs)
    },
  }
}
