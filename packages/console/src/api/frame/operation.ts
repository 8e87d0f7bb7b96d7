import type { ServiceContext } from '@samsa/service'
import type { ConsoleConfig } from '../../config.ts'
import type { ConsolePlatform } from '../../platform.ts'
import type { SearchRunner } from '../records/search-task.ts'
import type { OidcTokens } from './oidc-tokens.ts'
import type { Shape } from './shape.ts'
import type { OtherService, Read, Stream, Write } from './types.ts'
import type { UserClients } from './user-clients.ts'

export interface ConsoleContext {
  readonly service: ServiceContext
  readonly config: ConsoleConfig
  readonly platform: ConsolePlatform
  readonly search: SearchRunner
}

export interface ConsoleUser {
  readonly name: string
  /** The user's credentials, as an Authorization header. With `tokens`, it is only a unique key. */
  readonly authorization: string
  /** Set after single sign-on. */
  readonly tokens?: OidcTokens
}

export interface OperationContext extends ConsoleContext {
  /** The only way to Kafka. It has the user's login, so the broker's ACLs apply. */
  readonly kafka: UserClients
  /** Undefined if the console has no login. */
  readonly user: ConsoleUser | undefined
  /** A read's is aborted when the browser leaves, a stream's also at logout and shutdown, and a write's only at shutdown. */
  readonly signal: AbortSignal
}

interface OperationBase<Input> {
  readonly input: Shape<Input>
  /** The service that the operation calls, if that is not Kafka. It is rejected if the service is not configured. */
  readonly uses?: OtherService
}

export interface CallOperation<Kind, Input, Output> extends OperationBase<Input> {
  readonly kind: Kind
  /** Returns what a write's log line says besides the names of its targets. It must include no record or secret. */
  describeChange?(input: Input): Readonly<Record<string, string>>
  run(input: Input, context: OperationContext): Promise<Output>
}

export interface StreamOperation<Input, Event> extends OperationBase<Input> {
  readonly kind: 'stream'
  /** `emit` resolves once the connection has taken the event or has closed. Awaiting it bounds the memory. */
  run(input: Input, context: OperationContext, emit: (event: Event) => Promise<void>): Promise<void>
}

/** The implementation of one entry of a contract. */
export type Operation<Entry> =
  Entry extends Stream<infer Input, infer Event>
    ? StreamOperation<Input, Event>
    : Entry extends Read<infer Input, infer Output> | Write<infer Input, infer Output>
      ? CallOperation<Entry['kind'], Input, Output>
      : never

export type Operations<Entries> = { readonly [Name in keyof Entries]: Operation<Entries[Name]> }

export type AnyOperation =
  | CallOperation<'read' | 'write', unknown, unknown>
  | StreamOperation<unknown, unknown>

export type OperationTable = Readonly<Record<string, AnyOperation>>
