import { createHmac } from 'node:crypto'
import type { TlsIdentity } from '@samsa/base'
import { createAuthority, issueCertificate, type Validity } from '@samsa/security/issuing'
import {
  type Credentials,
  jaasValue,
  type PasswordMechanism,
  propertiesText,
  storeProperties,
} from './credentials.ts'

const MECHANISMS: readonly PasswordMechanism[] = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN']
const HOSTS = ['localhost', '127.0.0.1', '::1']

export interface LocalSecurityOptions {
  readonly tls: boolean | 'mutual'
  /** What clients are given; the listener offers all three. Users without certificates need SASL anyway. */
  readonly sasl: boolean | PasswordMechanism
  /** Passwords by name; a missing one is made up. Without users there is `admin`. */
  readonly users: ReadonlyMap<string, string | undefined>
  /** Turns the authorizer on, with the first user as super user. */
  readonly acls: boolean
  readonly authority: TlsIdentity
  readonly validity: Validity
}

interface NodePorts {
  readonly host: string
  /** For clients. */
  readonly port: number
  readonly plainPort: number
  readonly controllerPort: number
}

export function localAuthority(validity: Validity): TlsIdentity {
  return createAuthority({ subject: { CN: 'Samsa local CA' }, ...validity })
}

/** A name becomes part of a file's name, a certificate's subject and a JAAS option. The text repeats neither. */
export function whyNoUser(name: unknown, password: unknown): string | undefined {
  if (typeof name !== 'string' || !/^[a-z][\w.-]{0,63}$/i.test(name) || name === 'ANONYMOUS') {
    return 'a name begins with a letter, has up to 64 letters, digits, dots, dashes and underscores, and is not ANONYMOUS'
  }
  if (password === undefined || (typeof password === 'string' && /^\P{Cc}+$/u.test(password)))
    return undefined
  return 'a password is one line of text, not empty'
}

/**
 * Certificates, users and properties for the nodes of `samsa dev` and `startKafka`. It lets clients practise and
 * protects no data: nodes talk to each other in plain text, on other ports of loopback.
 */
export class LocalSecurity {
  /** Also the name of the clients' listener. */
  readonly protocol: Credentials['protocol']
  /** By user, in the order given. */
  readonly clients: ReadonlyMap<string, Credentials>
  readonly #properties: Readonly<Record<string, string>>

  constructor({ acls, authority, sasl, tls, users, validity }: LocalSecurityOptions) {
    const hasSasl = sasl !== false || (tls !== 'mutual' && (users.size > 0 || acls))
    const mechanism = typeof sasl === 'string' ? sasl : 'SCRAM-SHA-512'
    const protocol = `${hasSasl ? 'SASL_' : ''}${tls ? 'SSL' : 'PLAINTEXT'}` as const
    const names = users.size > 0 ? [...users.keys()] : ['admin']
    const ca = tls ? authority.chain[0] : undefined
    // Derived from the authority, so that a password lasts as long as that is kept.
    const passwordOf = (name: string): string =>
      users.get(name) ?? createHmac('sha256', authority.key).update(name).digest('hex').slice(0, 24)
    const credentialsOf = (name: string): Credentials => ({
      protocol,
      ca,
      identity:
        tls === 'mutual'
          ? issueCertificate(authority, { subject: { CN: name }, usages: ['client'], ...validity })
          : undefined,
      isMechanismChosen: typeof sasl === 'string',
      login: hasSasl ? { mechanism, username: name, password: passwordOf(name) } : undefined,
    })
    const prefix = `listener.name.${protocol.toLowerCase()}.`
    const plainUsers = names.map((name) => [`user_${name}`, passwordOf(name)] as const)
    const jaas = MECHANISMS.map(
      (each) =>
        [
          `${prefix}${each.toLowerCase()}.sasl.jaas.config`,
          jaasValue(each, each === 'PLAIN' ? plainUsers : []),
        ] as const,
    )
    this.protocol = protocol
    this.clients = new Map(names.map((name) => [name, credentialsOf(name)]))
    this.#properties = {
      ...(tls &&
        storeProperties(
          ca,
          issueCertificate(authority, { subject: { CN: 'localhost' }, hosts: HOSTS, ...validity }),
        )),
      ...(tls === 'mutual' && {
        [`${prefix}ssl.client.auth`]: 'required',
        'ssl.principal.mapping.rules': 'RULE:^CN=([^,]+)$/$1/,DEFAULT',
      }),
      ...(hasSasl && {
        'sasl.enabled.mechanisms': MECHANISMS.join(','),
        ...Object.fromEntries(jaas),
      }),
      ...(acls && {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        // The nodes themselves are anonymous; no client of the secured listener is.
        'super.users': `User:ANONYMOUS;User:${names[0]}`,
      }),
    }
  }

  /** Why these properties cannot be laid over the node's; undefined where they can. */
  conflictWith(overrides: readonly string[]): string | undefined {
    const valueOf = (key: string): string | undefined =>
      overrides.findLast((each) => each.split('=')[0]?.trim() === key)
    const fixed = ['listeners', 'listener.security.protocol.map'].find(valueOf)
    if (fixed !== undefined)
      return `${fixed} cannot be set together with generated certificates or users`
    if (
      'super.users' in this.#properties &&
      valueOf('super.users')?.includes('User:ANONYMOUS') === false
    ) {
      return 'super.users has to include User:ANONYMOUS, which the nodes themselves are'
    }
    return undefined
  }

  /** Lines to put behind the `server.properties` of a node without security. */
  nodeProperties({ controllerPort, host, plainPort, port }: NodePorts): string {
    const { protocol } = this
    return propertiesText({
      listeners: `${protocol}://${host}:${port},PLAINTEXT://${host}:${plainPort},CONTROLLER://${host}:${controllerPort}`,
      'listener.security.protocol.map': `${protocol}:${protocol},PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT`,
      ...this.#properties,
    })
  }
}
