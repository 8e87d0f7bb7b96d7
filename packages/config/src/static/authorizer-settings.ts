import { ConfigError } from './config-error.ts'
import type { StaticConfig } from './static-config.ts'

const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
const CLASS_KEY = 'authorizer.class.name'
const EARLY_KEY = 'early.start.listeners'

export interface AuthorizerSettings {
  /** The principals that bypass ACLs (`super.users`), each as `User:name`. */
  readonly superUsers: readonly string[]
  /** Whether all clients may access a resource that has no ACLs (`allow.everyone.if.no.acl.found`). */
  readonly allowsWithoutAcl: boolean
  /** `early.start.listeners`: the listeners that serve super users before the ACLs are loaded. */
  readonly earlyListeners: readonly string[]
}

/** Reads the authorizer's settings; undefined if no authorizer is configured. */
export function authorizerSettingsOf({
  controllerListenerNames,
  parsed,
}: StaticConfig): AuthorizerSettings | undefined {
  if ((parsed.get(CLASS_KEY)?.text ?? '') === '') return undefined
  const superUsers = (parsed.get('super.users')?.text ?? '').split(';').map((user) => user.trim())
  return {
    superUsers: superUsers.filter((user) => user !== ''),
    allowsWithoutAcl: parsed.get('allow.everyone.if.no.acl.found')?.flag ?? false,
    earlyListeners: parsed.get(EARLY_KEY)?.list ?? controllerListenerNames,
  }
}

export function checkAuthorizerClass(className: string): ConfigError[] {
  if (className === '' || className === STANDARD_AUTHORIZER) return []
  const message = `${CLASS_KEY}=${className}: Samsa does not load Java classes. To use Kafka's ACLs, set it to ${STANDARD_AUTHORIZER}.`
  return [new ConfigError('CONFIG_UNSUPPORTED', CLASS_KEY, message)]
}

export function checkAuthorizer(config: StaticConfig): ConfigError[] {
  const settings = authorizerSettingsOf(config)
  if (settings === undefined) return []
  const errors = checkAuthorizerClass(config.parsed.get(CLASS_KEY)!.text)
  for (const user of settings.superUsers) {
    if (user.includes(':')) continue
    const message = `super.users contains "${user}", which is not a principal: write User:${user}, with semicolons between principals.`
    errors.push(new ConfigError('CONFIG_INVALID', 'super.users', message))
  }
  const known = new Set([
    ...config.listeners.map(({ name }) => name),
    ...config.controllerListenerNames,
  ])
  for (const name of settings.earlyListeners) {
    if (known.has(name)) continue
    const message = `${EARLY_KEY} contains ${name}, which is not a listener of this node: choose from ${[...known].join(',')}.`
    errors.push(new ConfigError('CONFIG_CONFLICT', EARLY_KEY, message))
  }
  return errors
}
