import { SecurityConfigError } from '../../security-config-error.ts'
import { JaasTokens } from './jaas-tokens.ts'

export interface JaasEntry {
  /** The name of a Java class, which is compared and never loaded. */
  readonly module: string
  readonly options: ReadonlyMap<string, string>
  /** The property that it comes from, for errors. */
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
    options.set(name, tokens.word('a value between quotes'))
  }
  return { module, options, key }
}

/** A value of `sasl.jaas.config`. Throws `SecurityConfigError`. */
export function parseJaasValue(text: string, key: string): JaasEntry {
  const tokens = new JaasTokens(text, key)
  if (tokens.isAtEnd) {
    throw new SecurityConfigError(key, 'it is empty; give it a login module, or remove the key.')
  }
  const entry = readEntry(tokens, key)
  if (tokens.isAtEnd) return entry
  throw new SecurityConfigError(
    key,
    "it goes on after its first ';', and may hold one login module only.",
  )
}

/** `Name { entry; … };` any number of times. Throws `SecurityConfigError`. */
export function parseJaasFile(text: string, key: string): JaasFile {
  const tokens = new JaasTokens(text, key)
  const sections = new Map<string, JaasEntry[]>()
  while (!tokens.isAtEnd) {
    const name = tokens.word('the name of a section')
    tokens.expect('{')
    if (sections.has(name))
      throw new SecurityConfigError(key, `it has two sections ${name}; keep one.`)
    const entries: JaasEntry[] = []
    while (!tokens.takes('}')) entries.push(readEntry(tokens, key))
    tokens.expect(';')
    sections.set(name, entries)
  }
  return sections
}
