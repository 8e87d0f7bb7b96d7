/**
 * `node bench/micro/codec.ts`: times the codecs of the most frequent requests in microseconds, then compares every
 * API version that kafkajs or @platformatic/kafka (the peers) also implement.
 *
 * The comparison encodes requests and decodes responses with the same content. A peer's request counts only if its
 * bytes equal Samsa's. For each peer, the mean and the extreme ratios are printed.
 *
 * `--all` lists every version, `--own` skips the peers, and `--only REGEX` selects cases, as in `--only
 * 'ListOffsets response'`.
 */
import { ZERO_UUID } from '@samsa/base'
import { apis, Reader, Writer, type AnyApi } from '@samsa/protocol'
import { apiSchemas, messageToJson, type Json, type MessageSchema } from '@samsa/protocol/schema'
import { hotCases } from './codec-hot.ts'
import { SAMPLE_UUID, sampleMessage } from './sample-message.ts'
import {
  kafkajsCodecs,
  platformaticCodecs,
  type Content,
  type PeerCodec,
} from './test/codec-peers.ts'

const WARM_MS = 40
const SAMPLES = 9
const SAMPLE_MS = 3
/** Without `--all`, only this many of the lowest and of the highest timing ratios are printed. */
const EXTREMES = 5

interface Subject {
  readonly run: () => unknown
  readonly isAsync: boolean
  batch: number
  /** The shortest time per call over all samples, in microseconds. */
  best: number
}

async function timeBatch(subject: Subject): Promise<number> {
  const { run, isAsync, batch } = subject
  const start = performance.now()
  for (let index = 0; index < batch; index++) {
    if (isAsync) await run()
    else run()
  }
  return performance.now() - start
}

/**
 * Returns the microseconds per call of each function. Samples are interleaved and the minimum counts, so that other
 * processes and garbage collection do not penalize just one function.
 */
async function measure(runs: readonly (() => unknown)[]): Promise<readonly number[]> {
  const subjects = runs.map((run) => ({
    run,
    isAsync: run() instanceof Promise,
    batch: 1,
    best: Number.POSITIVE_INFINITY,
  }))
  for (const subject of subjects) {
    const until = performance.now() + WARM_MS
    while (performance.now() < until) {
      if ((await timeBatch(subject)) < SAMPLE_MS) subject.batch *= 2
    }
  }
  for (let sample = 0; sample < SAMPLES; sample++) {
    for (const subject of subjects) {
      const microseconds = ((await timeBatch(subject)) * 1_000) / subject.batch
      subject.best = Math.min(subject.best, microseconds)
    }
  }
  return subjects.map(({ best }) => best)
}

function schemaOf(api: AnyApi, side: 'request' | 'response'): MessageSchema {
  const schema = apiSchemas.find(({ key }) => key === api.key)
  if (schema === undefined) throw new Error(`no schema found for ${api.name}`)
  return schema[side]
}

function encoded(api: AnyApi, side: 'request' | 'response', message: object, version: number) {
  const writer = new Writer()
  api[side].encode(writer, message, version)
  return writer.finishBytes()
}

/** Converts the sample request to plain values: bytes as Buffers, and int64 as bigint or as a decimal string. */
function plainRequest(api: AnyApi, version: number, int64: 'bigint' | 'text') {
  const schema = schemaOf(api, 'request')
  const json = messageToJson(schema, sampleMessage(schema, version), version)
  const convert = (value: Json, fields: MessageSchema['fields']): Record<string, unknown> =>
    Object.fromEntries(
      Object.entries(value as Record<string, Json>).map(([name, of]) => {
        const type = fields[name]?.type
        if (type?.kind === 'structs') {
          return [name, (of as Json[]).map((item) => convert(item, type.shape.fields))]
        }
        if (type?.kind === 'scalar' && type.scalar.startsWith('int64')) {
          return [name, int64 === 'bigint' ? BigInt(of as number) : String(of as number)]
        }
        if (type?.kind === 'scalar' && type.scalar === 'bytes') {
          return [name, Buffer.from(of as string, 'base64')]
        }
        return [name, of]
      }),
    )
  return convert(json, schema.fields)
}

function contentOf(int64: 'bigint' | 'text') {
  return (api: AnyApi, version: number): Content => ({
    request: plainRequest(api, version, int64),
    response: encoded(api, 'response', sampleMessage(schemaOf(api, 'response'), version), version),
  })
}

const onlyAt = process.argv.indexOf('--only')
const only = new RegExp(onlyAt < 0 ? '' : (process.argv[onlyAt + 1] ?? ''))
const listsAll = process.argv.includes('--all')

interface Ratio {
  readonly name: string
  readonly ours: number
  readonly theirs: number
}

/**
 * Whether a third-party client's decoded result contains every string of the original message, which shows that the
 * client decoded the whole message.
 */
function containsAllStrings(decoded: unknown, message: object): boolean {
  const found = collectStrings(decoded)
  return [...collectStrings(message)].every((text) => found.has(text.toLowerCase()))
}

function collectStrings(value: unknown, found: Set<string> = new Set()): Set<string> {
  if (typeof value === 'string' && value !== ZERO_UUID && !isTopicId(value)) {
    found.add(value.toLowerCase())
  } else if (value instanceof Map) {
    for (const pair of value) collectStrings(pair, found)
  } else if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)) {
    for (const of of Object.values(value)) collectStrings(of, found)
  }
  return found
}

/** Topic IDs are left out of the comparison, because the third-party clients format UUIDs differently. */
const isTopicId = (text: string): boolean => text === SAMPLE_UUID

/**
 * Times Samsa's codec against a third-party client's. Returns null if that client does not support the message or
 * encodes different bytes.
 */
async function compare(peer: PeerCodec): Promise<Ratio | null> {
  const { api, version, side } = peer
  const message = sampleMessage(schemaOf(api, side), version)
  const bytes = encoded(api, side, message, version)
  try {
    const theirs = await peer.bytes()
    if (theirs !== null && Buffer.compare(theirs, bytes) !== 0) return null
    const decoded = await peer.run()
    if (side === 'response' && !containsAllStrings(decoded, message)) return null
  } catch {
    return null
  }
  const writer = new Writer()
  const run =
    side === 'request'
      ? () => {
          api.request.encode(writer, message, version)
          return writer.finish()
        }
      : () => api.response.decode(new Reader(bytes), version)
  const [ours = Number.NaN, theirs = Number.NaN] = await measure([run, () => peer.run()])
  return { name: titleOf(peer), ours, theirs }
}

const titleOf = ({ api, side, version }: PeerCodec): string => `${api.name} ${side} v${version}`

async function comparePeer(codecs: readonly PeerCodec[]): Promise<void> {
  const ratios: Ratio[] = []
  const left: string[] = []
  for (const codec of codecs.filter((peer) => only.test(titleOf(peer)))) {
    const ratio = await compare(codec)
    if (ratio === null) left.push(titleOf(codec))
    else ratios.push(ratio)
  }
  const [first] = codecs
  if (first === undefined) return
  const logs = ratios.map(({ ours, theirs }) => Math.log(theirs / ours))
  const mean = Math.exp(logs.reduce((sum, log) => sum + log, 0) / logs.length)
  console.log(`\n${first.peer}: ${ratios.length} compared, geometric mean ${mean.toFixed(2)}×`)
  printRatios(ratios)
  if (left.length > 0) console.log(`not comparable: ${listsAll ? left.join(', ') : left.length}`)
}

/** Prints the ratios of the third-party codec's time to Samsa's, in ascending order. */
function printRatios(ratios: readonly Ratio[]): void {
  const lines = ratios
    .toSorted((one, other) => one.theirs / one.ours - other.theirs / other.ours)
    .map(({ name, ours, theirs }) => {
      const ratio = `${(theirs / ours).toFixed(2)}×`.padStart(8)
      return `${ratio}  ${ours.toFixed(2).padStart(7)} ${theirs.toFixed(2).padStart(8)} µs  ${name}`
    })
  const leftOut = lines.length - 2 * EXTREMES
  if (!listsAll && leftOut > 0)
    lines.splice(EXTREMES, leftOut, `     …   ${leftOut} more (--all lists them)`)
  for (const line of lines) console.log(line)
}

for (const { name, run } of hotCases().filter((hot) => only.test(hot.name))) {
  const [best = Number.NaN] = await measure([run])
  console.log(`${best.toFixed(2).padStart(8)} µs  ${name}`)
}
if (!process.argv.includes('--own')) {
  console.log(`\n${apis.length} APIs; columns: theirs ÷ ours, ours, theirs`)
  await comparePeer(await platformaticCodecs(contentOf('bigint')))
  await comparePeer(kafkajsCodecs(contentOf('text')))
}
