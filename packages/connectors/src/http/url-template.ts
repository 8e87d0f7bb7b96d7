import { ConfigError, DataError, type SinkRecord } from '@samsa/connect/api'
import { formatAsJava } from '@samsa/connect/formats'
import { findField, parseHttpUrl } from '../sinks/records.ts'

export interface UrlTemplate {
  readonly origin: string
  readonly hasPlaceholders: boolean
  /** Builds a record's URL. Throws `DataError` if the record has no usable value for a placeholder. */
  expand(record: SinkRecord): string
}

const PLACEHOLDER = /\$\{([^}]+)\}/g
const URL_CHARS_MAX = 8192

/** Compiles a URL with `${topic}`, `${key}` and `${field}`. No record can change the URL's host or structure. */
export function compileUrlTemplate(key: string, template: string): UrlTemplate {
  if (/^[^/]*\/*[^/?]*\$\{/.test(template))
    throw new ConfigError(key, `${key} may have placeholders only in its path and query.`)
  const { origin } = parseHttpUrl(key, template)
  if (template.search(PLACEHOLDER) < 0)
    return { origin, hasPlaceholders: false, expand: () => template }
  const pathEnd = template.includes('?') ? template.indexOf('?') : Infinity
  const expand = (record: SinkRecord): string => {
    const url = template.replace(PLACEHOLDER, (placeholder, name: string, at: number) => {
      const text = readText(record, name)
      if (text === undefined)
        throw new DataError(`The record has no value for ${placeholder} in ${key}.`)
      // With an empty key, `.` or `..`, a URL such as /items/${key} would name the whole collection or its parent.
      if (at < pathEnd && /^\.{0,2}$/.test(text))
        throw new DataError(
          `The value for ${placeholder} in ${key} is empty, . or .., which a path cannot have.`,
        )
      return encodeURIComponent(text.toWellFormed())
    })
    if (url.length <= URL_CHARS_MAX) return url
    throw new DataError(`The record's URL is longer than ${URL_CHARS_MAX} characters.`)
  }
  return { origin, hasPlaceholders: true, expand }
}

function readText(record: SinkRecord, name: string): string | undefined {
  if (name === 'topic') return record.topic
  const { value = null, schema } =
    name === 'key'
      ? { value: record.key, schema: record.keySchema }
      : (findField(record, name) ?? {})
  if (value === null) return undefined
  return value instanceof Uint8Array ? Buffer.from(value).toString() : formatAsJava(value, schema)
}
