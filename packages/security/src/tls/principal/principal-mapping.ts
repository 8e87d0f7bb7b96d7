/**
 * Parses `ssl.principal.mapping.rules` (KIP-371): a comma-separated list of `RULE:pattern/replacement/[L|U]` and
 * `DEFAULT`.
 */
import type { SecurityProperties } from '../../security-properties.ts'
import { invalid } from '../values.ts'
import { translateJavaRegExp } from './java-regexp.ts'
import { subjectName } from './subject-name.ts'

const KEY = 'ssl.principal.mapping.rules'
const RULE = /^(?:DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:,[\s,]*|$)/

type Rule = (subject: string) => string | undefined

/**
 * Returns a function that maps a DER certificate to a user name, without `User:`. It returns undefined, and the
 * client is rejected, if no rule matches or the subject is unreadable. Throws `SecurityConfigError` for invalid
 * rules.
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
        `"${rest}" does not start with a valid rule: use DEFAULT or RULE:pattern/replacement/ (optionally ` +
          'followed by L or U), separated by commas',
      )
    }
    try {
      rules.push(
        pattern === undefined ? (subject) => subject : compile(pattern, replacement, letterCase),
      )
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error
      // Strip the translated regular expression, which V8 quotes in its error message before the reason.
      const reason = error.message.replace(/^Invalid regular expression: [^]*: /, '')
      throw invalid(properties, KEY, `RULE:${pattern}/${replacement}/ is invalid: ${reason}`)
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
    // Like Kafka, apply the replacement with a second, unanchored search of the certificate subject. Reusing the
    // whole-subject match could give a different user name, and so different ACLs.
    const name = subject.replace(anywhere, template)
    if (letterCase === 'L') return name.toLowerCase()
    return letterCase === 'U' ? name.toUpperCase() : name
  }
}

/**
 * Translates a Java regex replacement string to JavaScript. Ambiguous group references mean the same in JavaScript
 * as in Kafka: if the pattern has three groups, `$4` is literal text, and `$12` is group 1 followed by "2".
 */
function translateReplacement(replacement: string, source: string): string {
  const empty = new RegExp(`|${source}`, 'u').exec('')
  const groups = (empty?.length ?? 1) - 1
  return replacement.replace(
    /\\(.)|\$(?:(\d+)|\{(\w+)\})?/g,
    (token, escaped?: string, digits?: string, name?: string) => {
      if (escaped !== undefined) return escaped === '$' ? '$$' : escaped
      if (name !== undefined && name in (empty?.groups ?? {})) return `$<${name}>`
      if (digits === '0') return '$&'
      if (digits === undefined || groups === 0)
        throw new SyntaxError(`${token} does not refer to a capture group`)
      return token
    },
  )
}
