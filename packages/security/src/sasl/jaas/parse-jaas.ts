import { SecurityConfigError } from '../../security-config-error.ts'
import { JaasTokens } from './jaas-tokens.ts'

export interface JaasEntry {
  /** The login module's Java class name, which is only compared and never loaded. */
  readonly module: string
  readonly options: ReadonlyMap<string, string>
  /** The config property that this JAAS entry came from, for error messages. */
  readonly key: string
}

/** The sections of a JAAS file, by name. */
export type JaasFile = ReadonlyMap<string, readonly JaasEntry[]>

function readEntry(tokens: JaasTokens, key: string): JaasEntry {
  const module = tokens.word('a login module')
  tokens.word("the flag 'required'", /(?:required|requisite|sufficient|optional)\b/iy)
  const options = new Map<string, string>()
  while (!tokens.takes(';')) {
    const name = tokens.word("';'")
    tokens.expect('=')
    options.set(name, tokens.word('a quoted value'))
  }
  return { module, options, key }
}

/** Parses a `sasl.jaas.config` value. Throws `SecurityConfigError`. */
export function parseJaasValue(text: string, key: string): JaasEntry {
  const tokens = new JaasTokens(text, key)
  if (tokens.isAtEnd) {
    throw new SecurityConfigError(
      key,
      'the value is empty; specify a login module, or remove the key.',
    )
  }
  const entry = readEntry(tokens, key)
  if (tokens.isAtEnd) return entry
  throw new SecurityConfigError(
    key,
    "unexpected text after the first ';'; only one login module is allowed.",
  )
}

/** Parses a JAAS file with any number of `Name { entry; … };` sections. Throws `SecurityConfigError`. */
export function parseJaasFile(text: string, key: string): JaasFile {
  const tokens = new JaasTokens(text, key)
  const sections = new Map<string, JaasEntry[]>()
  while (!tokens.isAtEnd) {
    const name = tokens.word('a section name')
    tokens.expect('{')
    if (sections.has(name))
      throw new SecurityConfigError(key, `the JAAS file has two sections named ${name}; keep one.`)
    const entries: JaasEntry[] = []
    while (!tokens.takes('}')) entries.push(readEntry(tokens, key))
    tokens.expect(';')
    sections.set(name, entries)
  }
  return sections
}
