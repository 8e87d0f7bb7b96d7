/** `ssl.principal.mapping.rules` (KIP-371): `RULE:pattern/replacement/[L|U]` and `DEFAULT`, between commas. */
import type { SecurityProperties } from '../../security-properties.ts'
import { invalid } from '../values.ts'
import { translateJavaRegExp } from './java-regexp.ts'
import { subjectName } from './subject-name.ts'

const KEY = 'ssl.principal.mapping.rules'
const RULE = /^(?:DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:,[\s,]*|$)/

type Rule = (subject: string) => string | undefined

/**
 * From a certificate (DER) to its user's name, without `User:`. Undefined where no rule matches or the subject
 * cannot be read: such a client is refused. Throws `SecurityConfigError` for bad rules.
 */
export function principalMapping(
  properties: SecurityProperties,
): (certificate: Uint8Array) => string | undefined {
  const rules = readRules(properties)
  return (certificate) => {
    const subject = subjectName(certificate)
    if (subject === undefined) return undefined
    return rules
      .values()
      .map((rule) => rule(subject))
      .find((name) => name !== undefined)
  }
}

function readRules(properties: SecurityProperties): Rule[] {
  const rules: Rule[] = []
  for (let rest = (properties.get(KEY) ?? 'DEFAULT').replace(/^[\s,]+/, ''); rest !== '';) {
    const [text, pattern, replacement = '', letterCase] = RULE.exec(rest) ?? []
    if (text === undefined) {
      throw invalid(
        properties,
        KEY,
        `"${rest}" begins with no rule: write DEFAULT or RULE:pattern/replacement/ (then L or U, if any), with commas between rules`,
      )
    }
    try {
      rules.push(
        pattern === undefined ? (subject) => subject : compile(pattern, replacement, letterCase),
      )
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error
      // V8 quotes the translated pattern before its reason.
      const reason = error.message.replace(/^Invalid regular expression: [^]*: /, '')
      throw invalid(properties, KEY, `RULE:${pattern}/${replacement}/ cannot be used: ${reason}`)
    }
    rest = rest.slice(text.length)
  }
  return rules
}

function compile(pattern: string, replacement: string, letterCase: string | undefined): Rule {
  const source = translateJavaRegExp(pattern)
  const anywhere = new RegExp(source, 'gu')
  const whole = new RegExp(`^(?:${source})$`, 'u')
  const template = translateReplacement(replacement, source)
  return (subject) => {
    if (!whole.test(subject)) return undefined
    // Kafka searches anew instead of using the whole match. Without anchors that differs, and ACLs depend on it.
    const name = subject.replace(anywhere, template)
    if (letterCase === 'L') return name.toLowerCase()
    return letterCase === 'U' ? name.toUpperCase() : name
  }
}

/** In JavaScript as in Kafka, `$4` of three groups is itself and `$12` of three is `$1` and a 2. */
function translateReplacement(replacement: string, source: string): string {
  const empty = new RegExp(`|${source}`, 'u').exec('')
  const groups = (empty?.length ?? 1) - 1
  return replacement.replace(
    /\\(.)|\$(?:(\d+)|\{(\w+)\})?/g,
    (token, escaped?: string, digits?: string, name?: string) => {
      if (escaped !== undefined) return escaped === '$' ? '$$' : escaped
      if (name !== undefined && name in (empty?.groups ?? {})) return `$<${name}>`
      if (digits === '0') return '$&'
      if (digits === undefined || groups === 0) throw new SyntaxError(`${token} names no group`)
      return token
    },
  )
}
