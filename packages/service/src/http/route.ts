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
  readonly maxItems?: number
}

export interface Parameter {
  readonly name: string
  /** A path parameter is required, and the others are optional. */
  readonly in: 'path' | 'query' | 'header'
  readonly description: string
  readonly schema: JsonSchema
}

export interface Content {
  /** In lower case, without parameters. */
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
  /** Whether the route works without the server's `authenticate`. */
  readonly isPublic?: boolean
  /**
   * A JSON request body. If this is absent, a body is ignored. A form is passed on only as `bodyText`, and a route
   * that accepts one needs a CORS policy, because any web page can post it.
   */
  readonly body?: Content & { readonly isRequired: boolean }
  /** The responses by status code. */
  readonly responses: Readonly<
    Record<
      number,
      { readonly description: string; readonly content?: Content | readonly Content[] }
    >
  >
}

export interface Route extends Operation {
  /** Called only with valid requests. Whatever it throws is passed to the server's `formatError`. */
  handle(request: HttpRequest): HttpResponse | Promise<HttpResponse>
}

export interface HttpRequest {
  /** The path as the client sent it: still percent-encoded, and without the query. */
  readonly path: string
  /** The text after the `?`, still percent-encoded. */
  readonly query: string
  /** The headers by their names in lower case. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  /** The route's parameters, converted to the types of their schemas. */
  readonly parameters: Readonly<Record<string, unknown>>
  /** One of the route's media types; empty if there is no body. */
  readonly mediaType: string
  /** The parsed body; undefined if there is none. Read it, and `bodyText`, before the handler first awaits. */
  readonly body: unknown
  /** The body before parsing, which still has every digit of its numbers. */
  readonly bodyText: string
  readonly isSecure: boolean
  /** Whether the client has closed the connection, so that a response cannot reach it. */
  isAborted(): boolean
  /** Calls `listener` when the client closes the connection. Returns a function that removes the listener. */
  onAbort(listener: () => void): () => void
  /** The IP address at the other end of the connection. */
  readonly remoteAddress: string
  /** The result of the server's `authenticate`. */
  readonly caller: unknown
}

/** The body of a response that is written over time. Its connection is closed afterwards. */
export interface ResponseSink {
  /** Calls `onWritten` once the operating system has the text. It may never be called if the connection closes. */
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
  readonly headers?: Readonly<Record<string, string>>
  /** Replaces `body`. Always called, even if the client has gone away. */
  readonly stream?: (sink: ResponseSink) => void
  /**
   * Called once: with true if the operating system accepted the whole response and the whole request has arrived, or
   * else with false. A forwarding server uses the end of its request to confirm that it has passed the response on.
   */
  readonly onSent?: (isSent: boolean) => void
}
