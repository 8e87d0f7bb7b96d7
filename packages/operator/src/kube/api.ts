import type { Kind } from './kinds.ts'
import type { Fields, KubeObject, ObjectName } from './objects.ts'

export interface ListScope {
  /** The namespace; all namespaces if absent. */
  readonly namespace?: string | undefined
  /** A label selector, in the syntax of `kubectl -l`. */
  readonly labels?: string | undefined
  /**
   * Lets the API server list from its cache, which may lag. Otherwise it may have to read every object of the kind in
   * the namespace from etcd, however few the labels select.
   */
  readonly mayBeStale?: boolean
}

export interface Listing<Of> {
  /** The listed objects, with `apiVersion` and `kind` filled in (the API server omits them in lists). */
  readonly items: readonly Of[]
  readonly resourceVersion: string
}

export type WatchEvent<Of> =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly object: Of }
  | { readonly type: 'BOOKMARK'; readonly resourceVersion: string }

export interface Watch {
  /** Resolves when the server or `close` ends the watch. Rejects with status 410 if its resource version is too old. */
  readonly ended: Promise<void>
  close(): void
}

/**
 * The operator's interface to the Kubernetes API. Every method rejects with `KubeError`. Only `patch` returns
 * `metadata.managedFields`. Objects are sent in the API version that the server serves, regardless of their
 * `apiVersion`.
 */
export interface KubeApi extends KubeWriter {
  /** The same writes as dry runs: the API server authorizes, admits and validates them, but stores nothing. */
  readonly dryRun: KubeWriter
  get<Of extends KubeObject>(kind: Kind<Of>, name: ObjectName): Promise<Of | undefined>
  list<Of extends KubeObject>(kind: Kind<Of>, scope: ListScope): Promise<Listing<Of>>
  watch<Of extends KubeObject>(
    kind: Kind<Of>,
    scope: ListScope,
    resourceVersion: string,
    onEvent: (event: WatchEvent<Of>) => void,
  ): Watch
}

export interface KubeWriter {
  /** Creates an object. Rejects with status 409 if it already exists. */
  create<Of extends KubeObject>(kind: Kind<Of>, object: Of): Promise<Of>
  /**
   * Forced server-side apply: previously applied fields that are now missing are removed, and other managers'
   * fields are kept. If `resourceVersion` is set, rejects with status 409 if the object has changed.
   */
  apply<Of extends KubeObject>(kind: Kind<Of>, object: Of): Promise<Of>
  /**
   * Applies a JSON merge patch, in which null removes a field. If set, `metadata.resourceVersion` is a
   * precondition.
   */
  patch<Of extends KubeObject>(kind: Kind<Of>, name: ObjectName, patch: Fields): Promise<Of>
  /** Replaces the whole status. Rejects with status 404 if the object was deleted or recreated. */
  setStatus<Of extends KubeObject>(kind: Kind<Of>, object: Of, status: object): Promise<Of>
  /**
   * Deletes an object, and succeeds if it does not exist. With a `uid`, a newer object of the same name is not
   * deleted.
   */
  delete(kind: Kind, name: ObjectName & { readonly uid?: string | undefined }): Promise<void>
}
