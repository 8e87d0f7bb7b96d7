import type { Reader } from './codec/reader.ts'
import type { Writer } from './codec/writer.ts'

/** Reads and writes one message type in every version of its schema. */
export interface MessageCodec<Message> {
  /**
   * Decodes one message and advances the reader past it; trailing bytes are not checked. Fields absent from the
   * version get their defaults. Throws only `DecodeError`.
   */
  decode(reader: Reader, version: number): Message
  /**
   * Encodes one message. Throws `EncodeError` if that is impossible in this version; the caller must then `reset`
   * the writer.
   */
  encode(writer: Writer, message: Message, version: number): void
}

/** Listeners on which Kafka serves an API. */
export type ListenerKind = 'broker' | 'controller'

/** A Kafka API: its key, its versions and its request and response codecs. */
export interface Api<Request, Response> {
  readonly key: number
  /** Kafka's API name without the `Request` or `Response` suffix, such as `Fetch`. */
  readonly name: string
  readonly versionMin: number
  /** Newest version in the schema, stable or not. */
  readonly versionMax: number
  /** Newest version that a broker serves without `unstable.api.versions.enable`. */
  readonly versionMaxStable: number
  /** First version with compact types and tagged fields (KIP-482); null if no version is flexible. */
  readonly flexibleSince: number | null
  readonly listeners: readonly ListenerKind[]
  /**
   * True if a decoded request points into the buffer it was read from, which must then outlive the request. Otherwise
   * decoding copies all bytes.
   */
  readonly requestHasViews: boolean
  readonly request: MessageCodec<Request>
  readonly response: MessageCodec<Response>
  requestHeaderVersion(version: number): 1 | 2
  responseHeaderVersion(version: number): 0 | 1
  /**
   * Builds a response that carries only this error code, for a request that could not be processed. The response
   * lists none of the requested items.
   */
  errorResponse(errorCode: number, version: number): Response
}

/** An API with untyped request and response, for use in lookup tables. */
export type AnyApi = Api<unknown, unknown>

/** Schema of a stored record type or of a file's content. */
export interface RecordSchema<Message> {
  readonly name: string
  /** Record type id in the metadata log, a coordinator topic or the remote log topic; null for other records. */
  readonly type: number | null
  readonly versionMin: number
  readonly versionMax: number
  readonly flexibleSince: number | null
  readonly codec: MessageCodec<Message>
}

/** A record schema with an untyped message, for use in lookup tables. */
export type AnyRecordSchema = RecordSchema<unknown>
