import { isObject } from '@samsa/base'
import type { HttpRequest } from '@samsa/service/http'
import type { LoginCaller } from '@samsa/service/login'
import { RegistryError } from '../registry-error.ts'
import type { JsonFields } from '../state/records.ts'
import { DEFAULT_CONTEXT, parseContext, qualify } from '../state/subject-name.ts'
import type { Permissions } from './permissions.ts'

/** A request to the registry's API. */
export class Call {
  readonly request: HttpRequest
  readonly method: string
  /** The parsed body, and its text for forwarding. The server clears the request's own at the first await. */
  readonly body: JsonFields
  readonly bodyText: string
  #query: URLSearchParams | undefined

  constructor(request: HttpRequest, method: string) {
    this.request = request
    this.method = method
    this.body = isObject(request.body) ? request.body : {}
    this.bodyText = request.bodyText
  }

  /** The caller's permissions; undefined if login is off. */
  get permissions(): Permissions | undefined {
    return (this.request.caller as LoginCaller<Permissions> | undefined)?.clients
  }

  /** Equal for the requests of one login or, if login is off, of one address. */
  get caller(): unknown {
    return this.permissions ?? this.request.remoteAddress
  }

  /** The context in a path that starts with `/contexts/`. */
  get pathContext(): string | undefined {
    const name = this.request.parameters['context'] as string | undefined
    return name === undefined ? undefined : parseContext(name)
  }

  /** The full name of the path's subject or, without one, the prefix of the path's context. */
  get scope(): string {
    return qualify(this.inPath('subject'), this.pathContext ?? DEFAULT_CONTEXT)
  }

  inPath(name: string): string {
    return (this.request.parameters[name] as string | undefined) ?? ''
  }

  texts(name: string): readonly string[] {
    if (this.request.query === '') return []
    return (this.#query ??= new URLSearchParams(this.request.query)).getAll(name)
  }

  text(name: string): string | undefined {
    return this.texts(name)[0]
  }

  /** Python's clients send `True`. */
  flag(name: string): boolean {
    return this.text(name)?.toLowerCase() === 'true'
  }

  /** Applies `offset` and `limit`. A limit below 1 means all. */
  page<Item>(items: readonly Item[]): readonly Item[] {
    const [offset, limit] = [Math.max(0, this.#integer('offset')), this.#integer('limit')]
    return items.slice(offset, limit > 0 ? offset + limit : undefined)
  }

  #integer(name: string): number {
    const text = this.text(name) || '0'
    if (/^-?\d+$/.test(text)) return Number(text)
    throw new RegistryError('badRequest', `The parameter ${name} must be an integer.`)
  }
}
