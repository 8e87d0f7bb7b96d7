import { SecurityConfigError } from '../security-config-error.ts'
import type { SecurityProperties } from '../security-properties.ts'
import { type JaasEntry, parseJaasValue } from './jaas/parse-jaas.ts'
import {
  checkClasses,
  checkLoginModule,
  loginModules,
  type MechanismName,
} from './kafka-classes.ts'

export const JAAS_KEY = 'sasl.jaas.config'

/** The configuration of one SASL mechanism, for a client or a listener. */
export interface MechanismConfig {
  readonly mechanism: MechanismName
  readonly properties: SecurityProperties
  /** The JAAS login module entry for this SASL mechanism. If none is configured, it is an entry without options. */
  readonly jaas: JaasEntry
}

/**
 * Reads a SASL mechanism's configuration. The JAAS file's section is read only if `sasl.jaas.config` is not set.
 * Throws `SecurityConfigError`.
 */
export function readMechanismConfig(
  mechanism: MechanismName,
  properties: SecurityProperties,
  readSection: () => readonly JaasEntry[] | undefined = () => [],
): MechanismConfig {
  checkClasses(properties)
  const jaas = readJaasEntry(loginModules[mechanism], properties, readSection)
  return { mechanism, properties, jaas }
}

/** Merges the JAAS entries of a login module. Throws `SecurityConfigError`. */
export function readJaasEntry(
  module: string,
  properties: SecurityProperties,
  readSection: () => readonly JaasEntry[] | undefined,
): JaasEntry {
  const [text, key] = [properties.get(JAAS_KEY), properties.nameOf(JAAS_KEY)]
  const entries = text === undefined ? (readSection() ?? []) : [parseJaasValue(text, key)]
  for (const entry of entries) checkLoginModule(entry, module)
  if (text === undefined) entries.forEach(checkNoSystemProperty)
  const own = entries.filter((entry) => entry.module === module)
  // If no JAAS entry has this mechanism's login module, use any entry. Java takes a user name and password from any
  // module, and users rely on that.
  const [first = entries[0] ?? { module, options: new Map(), key }, ...others] = own
  const options = new Map([...others.toReversed(), first].flatMap((entry) => [...entry.options]))
  return { ...first, options }
}

/**
 * Rejects a JAAS option that contains `${property}`. Java would expand it but Samsa does not, so the placeholder
 * itself could become the password.
 */
function checkNoSystemProperty({ key, options }: JaasEntry): void {
  for (const [name, value] of options) {
    if (!/\$\{[\w.]+\}/.test(value)) continue
    throw new SecurityConfigError(
      key,
      `the option ${name} refers to a Java system property, which is not supported; use the literal value.`,
    )
  }
}

/**
 * Returns a listener's properties for one SASL mechanism. A property prefixed with the mechanism name overrides the
 * unprefixed one. `sasl.jaas.config` is read only with that prefix.
 */
export function mechanismProperties(
  listener: SecurityProperties,
  mechanism: MechanismName,
): SecurityProperties {
  const keyFor = (key: string): string => {
    const prefixed = `${mechanism.toLowerCase()}.${key}`
    return key === JAAS_KEY || listener.get(prefixed) !== undefined ? prefixed : key
  }
  return { get: (key) => listener.get(keyFor(key)), nameOf: (key) => listener.nameOf(keyFor(key)) }
}

export function numberOf(properties: SecurityProperties, key: string, otherwise: number): number {
  const value = Number(properties.get(key)?.trim() || otherwise)
  if (Number.isFinite(value)) return value
  throw new SecurityConfigError(properties.nameOf(key), 'the value must be a number.')
}

/** Returns the JAAS options that start with `prefix`, keyed by the rest of their names. */
export function optionsBelow({ options }: JaasEntry, prefix: string): Map<string, string> {
  const below = [...options].filter(([name]) => name.startsWith(prefix))
  return new Map(below.map(([name, value]) => [name.slice(prefix.length), value]))
}

export function optionProperties({ key, options }: JaasEntry): SecurityProperties {
  return { get: (name) => options.get(name), nameOf: (name) => `${name} in ${key}` }
}
