/** Reads the requests of `samsa test-cluster`, one JSON object per line. */
import { isUtf8 } from 'node:buffer'
import { isObject, tryParseJson } from '@samsa/base'
import { rejectUnknownOptions } from '../../options.ts'
import { readText, rejectValue } from './readers.ts'

/** Room for the base64 of 100 MiB, the default `socket.request.max.bytes`, which no record can exceed. */
const LINE_MIB_MAX = 150
const LINE_BYTES_MAX = LINE_MIB_MAX * 1024 * 1024
/** The ID of an unreadable line is searched for in this many bytes at its start. */
const HEAD_BYTES = 256
const NEWLINE = 0x0a

export const EXAMPLE_REQUEST = '{"id": 1, "method": "startKafka", "params": {"brokers": 3}}'

export type RequestId = number | string | null

export type Request =
  | { readonly id: RequestId; readonly method: string; readonly params: object }
  | { readonly id: RequestId; readonly error: unknown }

/** Yields a request for each line that is not blank. A line that is too long is reported at once, and skipped. */
export async function* readRequests(input: AsyncIterable<Buffer>): AsyncGenerator<Request, void> {
  let pieces: Buffer[] = []
  let lineBytes = 0
  for await (const chunk of input) {
    for (let start = 0; start < chunk.length;) {
      const newline = chunk.indexOf(NEWLINE, start)
      const piece = chunk.subarray(start, newline < 0 ? chunk.length : newline)
      start += piece.length + 1
      lineBytes += piece.length
      if (lineBytes <= LINE_BYTES_MAX) pieces.push(piece)
      else if (pieces.length > 0) {
        const head = Buffer.concat(pieces, HEAD_BYTES)
        pieces = []
        yield rejectLine(head, `is longer than ${LINE_MIB_MAX} MiB. Split it into several calls.`)
      }
      if (newline < 0) continue
      lineBytes = 0
      yield* parseLine(Buffer.concat(pieces.splice(0)))
    }
  }
  yield* parseLine(Buffer.concat(pieces))
}

function parseLine(line: Buffer): readonly Request[] {
  if (!isUtf8(line)) return [rejectLine(line, 'is not valid UTF-8. Send bytes as {"base64": "…"}.')]
  // This also removes the byte order mark that some writers begin with.
  const text = line.toString().trim()
  if (text === '') return []
  const json = tryParseJson(text)
  if (isObject(json)) return [toRequest(json)]
  const problem = json === undefined ? 'is not valid JSON' : 'is not a JSON object'
  return [rejectLine(line, `${problem}. Write one object per line, such as ${EXAMPLE_REQUEST}`)]
}

function toRequest(json: Readonly<Record<string, unknown>>): Request {
  const id = toId(json['id'])
  try {
    if (id === null) rejectValue('request: id', 'a string or an integer below 2^53', json['id'])
    rejectUnknownOptions('request', json, ['id', 'method', 'params'], 'field')
    const method = readText(json['method'], 'request: method')
    const params = json['params'] ?? {}
    if (isObject(params)) return { id, method, params }
    return rejectValue('request: params', 'an object', params)
  } catch (error) {
    return { id, error }
  }
}

/** A larger number would be rounded, and the caller would not recognize its response. */
function toId(value: unknown): RequestId {
  if (typeof value === 'number') return Math.abs(value) <= Number.MAX_SAFE_INTEGER ? value : null
  return typeof value === 'string' ? value : null
}

/** Recovers the ID if the line begins with it, because the caller would otherwise wait forever for its response. */
function rejectLine(line: Buffer, problem: string): Request {
  const head = line.toString('utf8', 0, HEAD_BYTES)
  const [, id = ''] = /^\s*\{\s*"id"\s*:\s*(-?\d+|"[^"\\]*")\s*,/.exec(head) ?? []
  return { id: toId(tryParseJson(id)), error: new TypeError(`The request ${problem}`) }
}
