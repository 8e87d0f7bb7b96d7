import type { Uuid } from '@samsa/base'
import type { AccessControlEntryRecord } from '@samsa/protocol'
import { type Change, SortedMap } from './sorted-map.ts'

type Acl = AccessControlEntryRecord

/** Longer texts are truncated in a sort key, so that a key stays small. Topic names are never longer. */
const KEY_PART_LENGTH_MAX = 250

/**
 * The immutable ACLs of a cluster. A modified copy shares all unchanged tree nodes. The log removes an ACL by its ID,
 * while requests find it by its resource name, so there is a tree for each.
 */
export class AclsImage {
  readonly #byId: SortedMap<Acl>
  readonly #byResource: SortedMap<Acl>

  private constructor(byId: SortedMap<Acl>, byResource: SortedMap<Acl>) {
    this.#byId = byId
    this.#byResource = byResource
  }

  static empty(): AclsImage {
    return new AclsImage(SortedMap.empty(), SortedMap.empty())
  }

  get size(): number {
    return this.#byId.size
  }

  /** Iterates over all ACLs, sorted by resource name and then by principal. */
  values(): Generator<Acl, void, undefined> {
    return this.#byResource.values()
  }

  /** Iterates over the ACLs that have exactly this resource name and, unless it is null, this principal. */
  *find(resourceName: string, principal: string | null): Generator<Acl, void, undefined> {
    const prefix = keyPart(resourceName) + (principal === null ? '' : keyPart(principal))
    for (const acl of this.#byResource.valuesWithPrefix(prefix)) {
      if (acl.resourceName === resourceName && (principal === null || acl.principal === principal))
        yield acl
    }
  }

  changesSince(before: AclsImage): Iterable<Change<Acl>> {
    return this.#byId.changesSince(before.#byId)
  }

  /** Returns a copy with the ACLs of these IDs replaced. An undefined ACL is removed. */
  with(changes: ReadonlyMap<Uuid, Acl | undefined>): AclsImage {
    const byResource: [string, Acl | undefined][] = []
    for (const [id, acl] of changes) {
      const old = this.#byId.get(id)
      if (old !== undefined) byResource.push([sortKeyOf(old), undefined])
      if (acl !== undefined) byResource.push([sortKeyOf(acl), acl])
    }
    return new AclsImage(this.#byId.with(changes), this.#byResource.with(byResource))
  }
}

const keyPart = (text: string): string => `${text.slice(0, KEY_PART_LENGTH_MAX)}\0`

/** The random ID comes last. It keeps keys unique, and hardly ever decides their order. */
function sortKeyOf(acl: Acl): string {
  const { resourceType, patternType, operation, permissionType } = acl
  const codes = String.fromCharCode(resourceType, patternType, operation, permissionType)
  // `join` creates a flat string, which V8 stores and compares more cheaply than the result of `+`.
  return [keyPart(acl.resourceName), keyPart(acl.principal), codes, keyPart(acl.host), acl.id].join(
    '',
  )
}
