import type { Kind } from './kinds.ts'
import type { Fields, KubeObject, ObjectName } from './objects.ts'

export interface Scope {
  /** All namespaces where absent. */
  readonly namespace?: string | undefined
  /** A label selector as `kubectl -l` takes it. */
  readonly labels?: string | undefined
}

export interface Listing<Of> {
  /** With `apiVersion` and `kind`, which the server leaves out of lists. */
  readonly items: readonly Of[]
  readonly resourceVersion: string
}

export type WatchEvent<Of> =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly object: Of }
  | { readonly type: 'BOOKMARK'; readonly resourceVersion: string }

export interface Watch {
  /** Resolves when the server or `close` ends it. Rejects with status 410 where its version is too old. */
  readonly ended: Promise<void>
  close(): void
}

/**
 * The operator's door to Kubernetes. Every method rejects with `KubeError`. Objects come without
 * `metadata.managedFields`, and are sent in the version that the server serves, whatever their `apiVersion` says.
 */
export interface KubeApi {
  get<Of extends KubeObject>(kind: Kind<Of>, name: ObjectName): Promise<Of | undefined>
  list<Of extends KubeObject>(kind: Kind<Of>, scope: Scope): Promise<Listing<Of>>
  watch<Of extends KubeObject>(
    kind: Kind<Of>,
    scope: Scope,
    resourceVersion: string,
    onEvent: (event: WatchEvent<Of>) => void,
  ): Watch
  /** Status 409 where the name is taken. */
  create<Of extends KubeObject>(kind: Kind<Of>, object: Of): Promise<Of>
  /**
   * Server-side apply, forced: fields that were applied before and are missing now are removed, those of other
   * writers stay. With a `resourceVersion`, status 409 where the object has changed since.
   */
  apply<Of extends KubeObject>(kind: Kind<Of>, object: Of): Promise<Of>
  /** A JSON merge patch: null removes a field. `metadata.resourceVersion` is a precondition here too. */
  patch<Of extends KubeObject>(kind: Kind<Of>, name: ObjectName, patch: Fields): Promise<Of>
  /** Replaces the whole status. Status 404 where the object is gone, or is another one of the same name. */
  setStatus<Of extends KubeObject>(kind: Kind<Of>, object: Of, status: object): Promise<Of>
  /** No error where it is gone. With a `uid`, a newer object of the same name stays. */
  delete(kind: Kind, name: ObjectName & { readonly uid?: string | undefined }): Promise<void>
}
