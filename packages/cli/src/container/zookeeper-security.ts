import { randomUUID } from 'node:crypto'
import { splitList } from '@samsa/base'
import { formatJaasEntry } from './jaas-entry.ts'
import { nameOf, PROTOCOL_MAP, protocolOf } from './listener-list.ts'
import type { Settings } from './settings.ts'

const AUTHORIZER = 'authorizer.class.name'
const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
/** The authorizers that keep their ACLs in ZooKeeper. They decide as `StandardAuthorizer` does. */
const zooKeeperAuthorizers: ReadonlySet<string> = new Set([
  'kafka.security.authorizer.AclAuthorizer',
  'kafka.security.auth.SimpleAclAuthorizer',
])

/**
 * Keeps ACLs working for a ZooKeeper-mode broker that runs as its own controller. The broker needs every right on its
 * controller, and making ANONYMOUS a super user would give those rights to the clients of any PLAINTEXT listener. So
 * the broker logs in as a super user whose name and password only this process knows.
 */
export function secureOwnController(settings: Settings): void {
  const authorizer = settings.given(AUTHORIZER)
  const listener = nameOf(splitList(settings.value('controller.listener.names'))[0] ?? '')
  const protocol = protocolOf(settings, listener)
  if (authorizer === undefined && !protocol.startsWith('SASL_')) return

  const login = { name: `controller-${randomUUID()}`, password: randomUUID() }
  const others = splitList(settings.value(PROTOCOL_MAP)).filter((item) => nameOf(item) !== listener)
  const secured = protocol.endsWith('SSL') ? 'SASL_SSL' : 'SASL_PLAINTEXT'
  const prefix = `listener.name.${listener.toLowerCase()}.`
  settings.correct(PROTOCOL_MAP, [...others, `${listener}:${secured}`].join())
  settings.correct('sasl.mechanism.controller.protocol', 'PLAIN')
  settings.correct(`${prefix}sasl.enabled.mechanisms`, 'PLAIN')
  settings.correct(`${prefix}plain.sasl.jaas.config`, formatJaasEntry('PLAIN', login, []))
  if (authorizer === undefined) return
  if (zooKeeperAuthorizers.has(authorizer)) settings.correct(AUTHORIZER, STANDARD_AUTHORIZER)
  const superUsers = [settings.given('super.users') ?? [], `User:${login.name}`].flat()
  settings.correct('super.users', superUsers.join(';'))
}
