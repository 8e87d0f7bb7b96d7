import type { MetadataImage } from '@samsa/metadata'
import { ACL_WILDCARD } from '@samsa/protocol'
import type { Acl } from './acl.ts'
import { AclPatterns } from './acl-patterns.ts'

const ANY_PRINCIPAL = 'User:*'

/** The ACLs in the metadata image, indexed so that an authorization check reads only the client's own. */
export class AclIndex {
  #acls: MetadataImage['acls'] = new Map()
  /**
   * One set of ACLs per resource type, principal and host, plus one per resource type that holds the ACLs of all
   * clients.
   */
  readonly #groups: Map<string | number, AclPatterns> = new Map()

  get size(): number {
    return this.#acls.size
  }

  /**
   * Updates the index with the ACLs added or removed since the previous call. Returns false if `acls` is the same
   * map as before.
   */
  follow(acls: MetadataImage['acls']): boolean {
    const before = this.#acls
    if (acls === before) return false
    for (const [id, acl] of before) if (acls.get(id) !== acl) this.#remove(acl)
    for (const [id, acl] of acls) if (before.get(id) !== acl) this.#add(acl)
    this.#acls = acls
    return true
  }

  /**
   * Returns the sets of ACLs that apply to a client: at most four, because principal and host each match exactly or
   * by wildcard. The result is valid until the ACLs change.
   */
  ofClient(resourceType: number, principal: string, host: string): AclPatterns[] {
    return [
      clientKey(resourceType, principal, host),
      clientKey(resourceType, principal, ACL_WILDCARD),
      clientKey(resourceType, ANY_PRINCIPAL, host),
      clientKey(resourceType, ANY_PRINCIPAL, ACL_WILDCARD),
    ]
      .map((key) => this.#groups.get(key))
      .filter((group) => group !== undefined)
  }

  /** Whether any ACL, of any principal, applies to the resource. */
  hasAclFor(resourceType: number, name: string): boolean {
    return this.#groups.get(resourceType)?.has(name) ?? false
  }

  #add(acl: Acl): void {
    for (const key of keysOf(acl)) {
      const group = this.#groups.get(key) ?? new AclPatterns(this.#groups.get(acl.resourceType))
      group.add(acl)
      this.#groups.set(key, group)
    }
  }

  #remove(acl: Acl): void {
    for (const key of keysOf(acl)) {
      const group = this.#groups.get(key)!
      group.remove(acl)
      if (group.isEmpty) this.#groups.delete(key)
    }
  }
}

/** The key includes the host's length, because host and principal can contain any separator. */
const clientKey = (resourceType: number, principal: string, host: string): string =>
  `${resourceType} ${host.length} ${host}${principal}`

/**
 * Returns the two keys under which an ACL is indexed: first its resource type, then its resource type with its
 * principal and host. The order matters, because the second index entry refers to the first.
 */
const keysOf = ({ host, principal, resourceType }: Acl): (string | number)[] => [
  resourceType,
  clientKey(resourceType, principal, host),
]
