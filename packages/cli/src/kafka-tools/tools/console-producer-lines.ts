import type { ProducerHeader, ProducerRecord } from '@samsa/client'
import { RECORD_BYTES_MAX } from '../../records/input-buffer.ts'
import { JavaException } from '../java-exception.ts'
import { splitAsJava } from '../java-text.ts'
import { isTrue, type Properties } from '../record-clients.ts'

// Lines are Latin-1 strings with one character per byte, so that input that is not UTF-8 is produced unchanged.
const toBytes = (binary: string): Buffer => Buffer.from(binary, 'latin1')
const toText = (binary: string): string => toBytes(binary).toString()
const toBinary = (text: string): string => Buffer.from(text).toString('latin1')

const separatorDefaults = {
  'key.separator': '\t',
  'headers.delimiter': '\t',
  'headers.separator': ',',
  'headers.key.separator': ':',
}
type SeparatorKey = keyof typeof separatorDefaults

const distinctKeys = [
  ['headers.delimiter', 'headers.separator'],
  ['headers.delimiter', 'headers.key.separator'],
  ['headers.separator', 'headers.key.separator'],
  ...Object.keys(separatorDefaults).map((key) => ['null.marker', key] as const),
] as const

/** Yields the lines that each chunk of input completes. As in Java, a line ends with LF, CR or CR LF. */
export async function* readLines(
  input: AsyncIterable<Uint8Array>,
): AsyncGenerator<readonly string[], void> {
  let unfinished = ''
  let isAfterReturn = false
  for await (const chunk of input) {
    if (chunk.length === 0) continue
    const text = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).toString('latin1')
    const lines = text.slice(isAfterReturn && text.startsWith('\n') ? 1 : 0).split(/\r\n?|\n/)
    isAfterReturn = text.endsWith('\r')
    lines[0] = unfinished + lines[0]!
    unfinished = lines.pop()!
    if (lines.length > 0) yield lines
    if (unfinished.length > RECORD_BYTES_MAX) {
      throw kafkaException(`A line is longer than the request limit of ${RECORD_BYTES_MAX} bytes`)
    }
  }
  if (unfinished !== '') yield [unfinished]
}

/** Converts the lines of `readLines` to records, with the properties of Apache Kafka's `LineMessageReader`. */
export class LineParser {
  /** The reader property `topic` overrides `--topic`. */
  readonly topic: string
  readonly #parsesKey: boolean
  readonly #parsesHeaders: boolean
  readonly #ignoresErrors: boolean
  readonly #separators: Readonly<Record<SeparatorKey, string>>
  readonly #headersPattern: RegExp
  readonly #nullMarker: string | undefined
  #lineNumber = 0

  constructor(given: Properties) {
    const properties = new Map([...Object.entries(separatorDefaults), ...given])
    for (const [one, other] of distinctKeys) {
      if (properties.get(one) !== properties.get(other)) continue
      throw kafkaException(`${one} and ${other} may not be equal`)
    }
    const binary = new Map([...properties].map(([key, value]) => [key, toBinary(value)]))
    this.topic = properties.get('topic')!
    this.#parsesKey = isTrue(properties, 'parse.key')
    this.#parsesHeaders = isTrue(properties, 'parse.headers')
    this.#ignoresErrors = isTrue(properties, 'ignore.error')
    this.#separators = { ...separatorDefaults, ...Object.fromEntries(binary) }
    this.#headersPattern = compileSeparator(properties.get('headers.separator')!)
    this.#nullMarker = binary.get('null.marker')
  }

  /** Throws `JavaException` if a separator is missing. */
  parse(line: string): ProducerRecord {
    this.#lineNumber++
    let at = 0
    const takeField = (name: SeparatorKey): string | undefined => {
      const separator = this.#separators[name]
      const end = line.indexOf(separator, at)
      if (end >= 0) {
        const field = line.slice(at, end)
        at = end + separator.length
        return field
      }
      if (this.#ignoresErrors) return undefined
      const where = `line number ${this.#lineNumber}: '${toText(line)}'`
      throw kafkaException(`No ${name.replace('.', ' ')} found on ${where}`)
    }
    const headers = this.#parsesHeaders ? takeField('headers.delimiter') : undefined
    const key = this.#parsesKey ? takeField('key.separator') : undefined
    const hasHeaders = headers !== undefined && headers !== this.#nullMarker
    return {
      topic: this.topic,
      key: this.#toNullable(key),
      value: this.#toNullable(line.slice(at)),
      headers: hasHeaders ? this.#parseHeaders(headers) : undefined,
    }
  }

  #toNullable(field: string | undefined): Uint8Array | null {
    return field === undefined || field === this.#nullMarker ? null : toBytes(field)
  }

  #parseHeaders(headers: string): readonly ProducerHeader[] {
    const text = toText(headers)
    // Match the pattern against characters if possible, because `\s` also matches a byte of some UTF-8 sequences.
    const pairs =
      toBinary(text) === headers
        ? splitAsJava(text, this.#headersPattern).map(toBinary)
        : splitAsJava(headers, this.#headersPattern)
    return pairs.map((pair) => this.#parseHeader(pair))
  }

  #parseHeader(pair: string): ProducerHeader {
    const separator = this.#separators['headers.key.separator']
    const end = pair.indexOf(separator)
    if (end < 0) {
      if (this.#ignoresErrors) return { key: toBytes(pair), value: null }
      throw kafkaException(
        `No header key separator found in pair '${toText(pair)}' on line number ${this.#lineNumber}`,
      )
    }
    const key = pair.slice(0, end)
    if (key === this.#nullMarker) {
      throw kafkaException(`Header keys should not be equal to the null marker '${toText(key)}'`)
    }
    return { key: toBytes(key), value: this.#toNullable(pair.slice(end + separator.length)) }
  }
}

function compileSeparator(pattern: string): RegExp {
  try {
    // JavaScript's `split` would return the text of capturing groups as fields.
    return new RegExp(
      pattern.replaceAll(/\\.|\[[^\]]*\]|\((?!\?)/g, (token) => (token === '(' ? '(?:' : token)),
    )
  } catch (cause) {
    const message = `headers.separator is an invalid regex: ${pattern}`
    throw new JavaException('java.util.regex.PatternSyntaxException', message, { cause })
  }
}

function kafkaException(message: string): JavaException {
  return new JavaException('org.apache.kafka.common.KafkaException', message)
}
