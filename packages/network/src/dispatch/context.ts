import type { RequestHeader } from '@samsa/protocol'
import type { Principal } from '../connection/principal.ts'
import type { ConnectionInfo } from '../connection/connection-info.ts'
import type { Charge } from '../throttling/charge.ts'
import type { AclOperation, Audited, Authorizer, Resource, ResourceType } from './authorizer.ts'

/** A request to a handler that checks rights. */
export type AuthorizingContext = RequestContext<{ readonly authorizer: Authorizer }>

/**
 * One request on its way: where it came from, and the services of the node that serves it, or those of
 * them that its handler needs.
 */
export class RequestContext<out Services> {
  readonly services: Services
  readonly connection: ConnectionInfo
  readonly apiKey: number
  readonly version: number
  readonly correlationId: number
  /** As the header gave it; null when absent. */
  readonly clientId: string | null
  /** Of the whole frame, without its size. */
  readonly requestBytes: number
  /** Set by the dispatcher where quotas may apply to the request. */
  charge: Charge | undefined
  #onSent: (() => void)[] | undefined

  constructor(
    services: Services,
    connection: ConnectionInfo,
    header: RequestHeader,
    requestBytes: number,
  ) {
    this.services = services
    this.connection = connection
    this.apiKey = header.requestApiKey
    this.version = header.requestApiVersion
    this.correlationId = header.correlationId
    this.clientId = header.clientId
    this.requestBytes = requestBytes
    this.charge = undefined
    this.#onSent = undefined
  }

  get principal(): Principal {
    return this.connection.principal
  }

  /** Whether the client may do `operation` to `resource`. */
  may(
    this: AuthorizingContext,
    operation: AclOperation,
    resource: Resource,
    audited: Audited = 'always',
  ): boolean {
    return this.services.authorizer.allows(this, operation, resource, audited)
  }

  /** Whether the client may do `operation` to at least one resource of a type. */
  mayAny(this: AuthorizingContext, operation: AclOperation, type: ResourceType): boolean {
    return this.services.authorizer.allowsAny(this, operation, type)
  }

  /**
   * `release` runs once the response's bytes have left (or the connection has died): for memory that
   * the response refers to.
   */
  onSent(release: () => void): void {
    if (this.#onSent === undefined) this.#onSent = [release]
    else this.#onSent.push(release)
  }

  /** For the dispatcher alone. */
  sent(): void {
    const releases = this.#onSent
    if (releases === undefined) return
    this.#onSent = undefined
    for (const release of releases) release()
  }
}
