/** Describes the first parameter or body field of an HTTP request that fails JSON schema validation. */
export interface SchemaViolation {
  readonly in: 'parameters' | 'body'
  /** The property names and array indexes that lead to the invalid value in the request. */
  readonly path: readonly (string | number)[]
  readonly problem:
    | { readonly kind: 'missing' | 'unknown'; readonly property: string }
    | { readonly kind: 'type'; readonly expected: string; readonly actual: string }
    | { readonly kind: 'other'; readonly text: string }
}

export type HttpErrorKind =
  | 'forbidden'
  | 'notFound'
  | 'methodNotAllowed'
  | 'badRequest'
  | 'mediaType'
  | 'badBody'
  | 'schema'
  | 'tooLarge'
  | 'overloaded'
  | 'forwardedProto'

const statuses: Readonly<Record<HttpErrorKind, number>> = {
  forbidden: 403,
  notFound: 404,
  methodNotAllowed: 405,
  badRequest: 400,
  mediaType: 415,
  badBody: 400,
  schema: 400,
  tooLarge: 413,
  overloaded: 503,
  forwardedProto: 400,
}

/** A request that the HTTP layer rejects. The service chooses the response, because each API has its own errors. */
export class HttpError extends Error {
  override readonly name = 'HttpError'
  readonly kind: HttpErrorKind
  /** The usual status code for this kind of error. */
  readonly status: number
  readonly violation: SchemaViolation | undefined

  constructor(kind: HttpErrorKind, message: string, violation?: SchemaViolation) {
    super(message)
    this.kind = kind
    this.status = statuses[kind]
    this.violation = violation
  }
}
