/** The types that all operations share with the browser. */

/** An operation that changes nothing. */
export interface Read<Input, Output> {
  readonly kind: 'read'
  readonly input: Input
  readonly output: Output
}

/** An operation that changes something, and that read-only mode rejects. */
export interface Write<Input, Output> {
  readonly kind: 'write'
  readonly input: Input
  readonly output: Output
}

/** An operation that changes nothing, and sends events until it ends or the browser leaves. */
export interface Stream<Input, Event> {
  readonly kind: 'stream'
  readonly input: Input
  readonly output: Event
}

export type Empty = Record<string, never>

/** A 64-bit integer in decimal digits. A JSON number would be rounded above 2^53. */
export type Int64Text = string

export type ProblemKind =
  | 'invalid'
  | 'unauthenticated'
  | 'forbidden'
  | 'readOnly'
  | 'notFound'
  | 'conflict'
  | 'unavailable'
  | 'internal'

/** The body of an error response. */
export interface Problem {
  readonly kind: ProblemKind
  /** What happened, where, and what to do. */
  readonly message: string
  /** The field of the input that is invalid. */
  readonly field?: string | undefined
}

export interface PageQuery<Column extends string> {
  readonly search?: string | undefined
  readonly sort?: Column | undefined
  readonly isDescending?: boolean | undefined
  /** Counted from 1. */
  readonly page?: number | undefined
  readonly pageSize?: number | undefined
}

export interface Page<Row> {
  readonly rows: readonly Row[]
  /** The number of matching rows on all pages. */
  readonly total: number
  /** The requested page, or the last one if there are fewer. */
  readonly page: number
  readonly pageSize: number
}

export type OtherService = 'registry' | 'connect'

export interface ClusterLink {
  /** Null unless a name is configured. */
  readonly name: string | null
  /** The path of the cluster's pages, with the console's base path. */
  readonly path: string
  readonly isProduction: boolean
}

export interface SessionInfo {
  /** All clusters of the console, including this one. */
  readonly clusters: readonly ClusterLink[]
  /** The accepted kinds of credentials; null if the console has no login. */
  readonly login: {
    readonly acceptsPasswords: boolean
    readonly acceptsTokens: boolean
    readonly hasOidc: boolean
    /** Null unless a name is configured. */
    readonly clusterName: string | null
  } | null
  /** Null until the user has logged in, if the console has a login. */
  readonly access: Access | null
}

/** What a shown command needs to reach the console's cluster. */
export interface CommandTarget {
  /** The brokers as `--bootstrap-server` takes them. */
  readonly bootstrap: string
  /** Whether Kafka requires TLS or a login. */
  readonly needsConfigFile: boolean
  /** Each of several clusters has its own file, so that a pasted command never sends the login of another. */
  readonly configFile?: string | undefined
  readonly urls: Readonly<Record<OtherService, string | null>>
}

export interface Access {
  /** Null if the console has no login. */
  readonly userName: string | null
  readonly clusterName: string
  readonly commandTarget: CommandTarget
  readonly isReadOnly: boolean
  readonly services: readonly OtherService[]
  readonly version: string
}

export interface LoginInput {
  readonly name?: string | undefined
  readonly password?: string | undefined
  readonly token?: string | undefined
}

export interface OidcStart {
  /** The provider's login page. */
  readonly url: string
  /** A secret that the tab keeps until it returns. It ties the provider's response to that tab. */
  readonly attempt: string
}

export interface OidcReturn {
  readonly attempt: string
  /** The query with which the provider has sent the browser back. */
  readonly query: string
}

/** The only operations that need no login. They change nothing in the cluster. */
export interface SessionContract {
  'session.get': Read<Empty, SessionInfo>
  'session.logIn': Read<LoginInput, SessionInfo>
  'session.startOidc': Read<{ readonly forcesLogin: boolean }, OidcStart>
  'session.finishOidc': Read<OidcReturn, SessionInfo>
  'session.logOut': Read<Empty, SessionInfo>
}
