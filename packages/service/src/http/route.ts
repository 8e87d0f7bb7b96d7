/** A JSON schema. One with a `title` becomes a named component of the OpenAPI document. */
export interface JsonSchema {
  readonly title?: string
  readonly description?: string
  readonly type?: string | readonly string[]
  readonly format?: string
  readonly properties?: Readonly<Record<string, JsonSchema>>
  readonly additionalProperties?: false | JsonSchema
  readonly required?: readonly string[]
  readonly items?: JsonSchema
  readonly enum?: readonly string[]
  readonly anyOf?: readonly JsonSchema[]
  readonly minimum?: number
  readonly maximum?: number
  readonly minLength?: number
  readonly maxLength?: number
  readonly pattern?: string
  readonly maxItems?: number
}

export interface Parameter {
  readonly name: string
  /** Where the parameter is in the HTTP request. Path parameters are required, and the others are optional. */
  readonly in: 'path' | 'query' | 'header'
  readonly description: string
  readonly schema: JsonSchema
}

export interface Content {
  /** The media types of the body, in lower case and without parameters such as `charset`. */
  readonly mediaTypes: readonly string[]
  readonly schema: JsonSchema
}

export type HttpMethod = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'

/** The description of a route, from which requests are validated and the OpenAPI document is generated. */
export interface Operation {
  readonly method: HttpMethod
  /** The path with its parameters in braces, such as `/topics/{name}`. */
  readonly path: string
  readonly operationId: string
  readonly summary: string
  readonly tags?: readonly string[]
  readonly parameters?: readonly Parameter[]
  /** Whether the HTTP route can be used without authentication. */
  readonly isPublic?: boolean
  /** Whether pages of other origins may link to a public GET route. It then must neither change nor reveal anything. */
  readonly isLinkable?: boolean
  /**
   * The request body that the route accepts. If this is undefined, any body is ignored. JSON is parsed, but an HTML
   * form reaches the handler only as text. A route that accepts forms needs a CORS policy, because browsers let any web
   * page post a form.
   */
  readonly body?: Content & {
    readonly isRequired: boolean
    /** Replaces the server's limit for one body. */
    readonly bytesMax?: number
  }
  /** The route's possible responses by HTTP status code, for the OpenAPI document. */
  readonly responses: Readonly<
    Record<
      number,
      { readonly description: string; readonly content?: Content | readonly Content[] }
    >
  >
}

export interface Route extends Operation {
  /** Handles an HTTP request that has passed validation. The server's `formatError` turns errors into responses. */
  handle(request: HttpRequest): HttpResponse | Promise<HttpResponse>
}

export interface HttpRequest {
  /** The path as the client sent it: still percent-encoded, and without the query. */
  readonly path: string
  /** The URL's query string without the `?`, still percent-encoded. */
  readonly query: string
  /** The HTTP request headers, keyed by lower-case name. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  /** The route's parameters, converted to the types of their schemas. */
  readonly parameters: Readonly<Record<string, unknown>>
  /** The request's Content-Type without parameters, which is one that the route accepts; empty without a body. */
  readonly mediaType: string
  /** The parsed JSON request body, if any. It and `bodyText` are cleared when the handler first awaits. */
  readonly body: unknown
  /** The raw text of the request body, for handlers that must not round large JSON numbers. */
  readonly bodyText: string
  readonly isSecure: boolean
  /** Whether the client has closed the connection, so that a response cannot reach it. */
  isAborted(): boolean
  /** Calls `listener` when the client closes the connection. Returns a function that removes the listener. */
  onAbort(listener: () => void): () => void
  /** The IP address at the other end of the connection. */
  readonly remoteAddress: string
  /** The authenticated user, as returned by the server's `authenticate` hook. */
  readonly caller: unknown
}

/** The body of a streamed HTTP response. The connection is closed when the body ends. */
export interface ResponseSink {
  /** Streams text to the client. `onWritten` runs once the kernel has it, but maybe never if the connection closes. */
  write(text: string, onWritten: () => void): void
  end(): void
  /** Closes the connection and discards what is not yet sent. */
  destroy(): void
  /** Calls `listener` once, when the connection is closed. */
  onClose(listener: () => void): void
}

export interface HttpResponse {
  readonly status: number
  readonly contentType?: string
  readonly body?: string
  /** A binary HTTP response body, in place of `body`. */
  readonly bytes?: Uint8Array
  readonly headers?: Readonly<Record<string, string>>
  /**
   * Writes the HTTP response body as a stream, in place of `body`. It is called even if the client has disconnected.
   */
  readonly stream?: (sink: ResponseSink) => void
  /**
   * Called once with whether the HTTP response was delivered: the operating system has accepted all of it, and the
   * request has been received to its end. The second condition lets a replica of the service that forwarded the request
   * confirm the delivery, by ending the request only after it has relayed the response to the original client.
   */
  readonly onSent?: (isSent: boolean) => void
}
