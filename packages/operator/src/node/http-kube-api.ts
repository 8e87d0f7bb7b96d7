import type { Clock, Random } from '@samsa/base'
import type { KubeApi, KubeWriter, Listing, ListScope, Watch, WatchEvent } from '../kube/api.ts'
import type { Kind } from '../kube/kinds.ts'
import { hasStatus, httpStatus, KubeError } from '../kube/kube-error.ts'
import type { Fields, KubeObject, ObjectName } from '../kube/objects.ts'
import type { KubeAccess } from './kube-access.ts'
import { bodyOf, ensureSuccess, isResourceUnknown, withoutManagedFields } from './kube-response.ts'
import { type KubeCall, requestOf, subjectOf } from './kube-call.ts'
import { Discovery } from './kube-discovery.ts'
import { type KubeResponse, KubeTransport, type ResponseStream } from './kube-transport.ts'
import { watchLines } from './watch-lines.ts'

const fieldManager = 'samsa-operator'
const PAGE_ITEMS_MAX = 250
/** A watch times out after a random time between this and twice this, so that watches do not all end together. */
const WATCH_SECONDS_MIN = 120
/** A watch that is still silent this long after its server-side timeout is considered disconnected. */
const WATCH_GRACE_MS = 15_000

interface Page<Of> {
  readonly apiVersion: string
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string }
  readonly items: readonly Of[] | null
}

/** The real `KubeApi`: an HTTPS client for the Kubernetes API server. */
export class HttpKubeApi implements KubeApi {
  readonly dryRun: KubeWriter = this.#createWriter(true)
  readonly #writer = this.#createWriter(false)
  readonly #transport: KubeTransport
  readonly #discovery: Discovery
  readonly #random: Random

  constructor(access: KubeAccess, doors: { readonly clock: Clock; readonly random: Random }) {
    this.#transport = new KubeTransport(access, doors.clock)
    this.#discovery = new Discovery(this.#transport)
    this.#random = doors.random
  }

  /** Fails all requests and watches in flight, and all later ones. */
  close(): void {
    this.#transport.close()
  }

  async get<Of extends KubeObject>(kind: Kind<Of>, name: ObjectName): Promise<Of | undefined> {
    const call: KubeCall = { method: 'GET', ...targetOf(kind, name) }
    const response = await this.#send(call)
    if (response.status === httpStatus.notFound && !isResourceUnknown(response)) return undefined
    return withoutManagedFields(bodyOf(response, `get ${subjectOf(call)}`) as Of)
  }

  async list<Of extends KubeObject>(kind: Kind<Of>, scope: ListScope): Promise<Listing<Of>> {
    const items: Of[] = []
    for (let next: string | undefined; ;) {
      const query = {
        labelSelector: scope.labels,
        limit: String(PAGE_ITEMS_MAX),
        continue: next,
        resourceVersion: scope.mayBeStale && next === undefined ? '0' : undefined,
      }
      const call: KubeCall = { method: 'GET', kind, namespace: scope.namespace, query }
      const page = bodyOf(await this.#send(call), `list ${subjectOf(call)}`) as Page<Of>
      const type = { apiVersion: page.apiVersion, kind: kind.name }
      for (const item of page.items ?? []) items.push(withoutManagedFields({ ...item, ...type }))
      next = page.metadata.continue
      if (!next) return { items, resourceVersion: page.metadata.resourceVersion }
    }
  }

  watch<Of extends KubeObject>(
    kind: Kind<Of>,
    { namespace, labels }: ListScope,
    resourceVersion: string,
    onEvent: (event: WatchEvent<Of>) => void,
  ): Watch {
    const seconds = Math.floor(WATCH_SECONDS_MIN * (1 + this.#random.fraction()))
    const query = {
      watch: 'true',
      allowWatchBookmarks: 'true',
      timeoutSeconds: String(seconds),
      resourceVersion,
      labelSelector: labels,
    }
    const call: KubeCall = { method: 'GET', kind, namespace, query }
    const what = `watch ${subjectOf(call)}`
    const closing = new AbortController()
    const { signal } = closing
    const onText = watchLines<Of>(what, (event) => void (signal.aborted || onEvent(event)))
    const ended = this.#send(call, {
      signal,
      onText,
      silenceMsMax: seconds * 1000 + WATCH_GRACE_MS,
    })
      .then((response) => ensureSuccess(response, what))
      .catch((error: unknown) => {
        if (!signal.aborted) throw error
      })
    return { ended, close: () => closing.abort() }
  }

  readonly create: KubeWriter['create'] = (kind, object) => this.#writer.create(kind, object)
  readonly apply: KubeWriter['apply'] = (kind, object) => this.#writer.apply(kind, object)
  readonly patch: KubeWriter['patch'] = (kind, name, patch) => this.#writer.patch(kind, name, patch)
  readonly setStatus: KubeWriter['setStatus'] = (kind, object, status) =>
    this.#writer.setStatus(kind, object, status)
  readonly delete: KubeWriter['delete'] = (kind, name) => this.#writer.delete(kind, name)

  #createWriter(isDryRun: boolean): KubeWriter {
    return new HttpKubeWriter(
      (call) => this.#send(call),
      (kind, name) => this.get(kind, name),
      isDryRun,
    )
  }

  /**
   * Sends a request. CRDs can be upgraded while the operator runs, so if the API version is no longer served,
   * discovery is repeated.
   */
  async #send(call: KubeCall, stream?: ResponseStream): Promise<KubeResponse> {
    const known = await this.#discovery.apiVersionOf(call.kind)
    const response = await this.#transport.send(requestOf(call, known), stream)
    if (!isResourceUnknown(response)) return response
    const served = await this.#discovery.discover(call.kind)
    return served === known ? response : this.#transport.send(requestOf(call, served), stream)
  }
}

type Send = (call: KubeCall) => Promise<KubeResponse>

class HttpKubeWriter implements KubeWriter {
  readonly #send: Send
  readonly #get: KubeApi['get']
  readonly #query: { readonly fieldManager: string; readonly dryRun?: 'All' }

  constructor(send: Send, get: KubeApi['get'], isDryRun: boolean) {
    this.#send = send
    this.#get = get
    this.#query = { fieldManager, ...(isDryRun && { dryRun: 'All' }) }
  }

  create<Of extends KubeObject>(kind: Kind<Of>, object: Of): Promise<Of> {
    return this.#write('create', {
      method: 'POST',
      kind,
      namespace: object.metadata.namespace,
      query: this.#query,
      body: { type: 'application/json', of: (apiVersion) => ({ ...object, apiVersion }) },
    })
  }

  apply<Of extends KubeObject>(kind: Kind<Of>, object: Of): Promise<Of> {
    return this.#write('apply', {
      method: 'PATCH',
      ...targetOf(kind, object.metadata),
      query: { ...this.#query, force: 'true' },
      body: {
        type: 'application/apply-patch+yaml',
        of: (apiVersion) => ({ ...object, apiVersion }),
      },
    })
  }

  async patch<Of extends KubeObject>(kind: Kind<Of>, name: ObjectName, patch: Fields): Promise<Of> {
    const call: KubeCall = {
      method: 'PATCH',
      ...targetOf(kind, name),
      query: this.#query,
      body: { type: 'application/merge-patch+json', of: () => patch },
    }
    return bodyOf(await this.#send(call), `patch ${subjectOf(call)}`) as Of
  }

  async setStatus<Of extends KubeObject>(kind: Kind<Of>, object: Of, status: object): Promise<Of> {
    const { metadata } = object
    const steps = [
      { op: 'test', path: '/metadata/uid', value: metadata.uid },
      { op: 'add', path: '/status', value: status },
    ]
    const call: KubeCall = {
      method: 'PATCH',
      ...targetOf(kind, metadata),
      subresource: 'status',
      query: this.#query,
      body: { type: 'application/json-patch+json', of: () => steps },
    }
    try {
      return await this.#write('set the status of', call)
    } catch (error) {
      // The API server returns 422 both for a failed UID precondition (a JSON patch `test`) and for a schema
      // violation. Read the object's UID to distinguish them.
      if (!hasStatus(error, httpStatus.invalid)) throw error
      if ((await this.#get(kind, metadata))?.metadata.uid === metadata.uid) throw error
      throw new KubeError(httpStatus.notFound, `${subjectOf(call)} was deleted concurrently.`)
    }
  }

  async delete(
    kind: Kind,
    name: ObjectName & { readonly uid?: string | undefined },
  ): Promise<void> {
    const { uid } = name
    const { dryRun } = this.#query
    // The API server ignores the query of a deletion that has a body.
    const options = {
      propagationPolicy: 'Background',
      ...(uid && { preconditions: { uid } }),
      ...(dryRun && { dryRun: [dryRun] }),
    }
    const body = { type: 'application/json', of: () => options }
    const call: KubeCall = { method: 'DELETE', ...targetOf(kind, name), query: { dryRun }, body }
    const response = await this.#send(call)
    const isReplaced = response.status === httpStatus.conflict && uid !== undefined
    if (response.status === httpStatus.notFound || isReplaced) return
    ensureSuccess(response, `delete ${subjectOf(call)}`)
  }

  async #write<Of extends KubeObject>(verb: string, call: KubeCall): Promise<Of> {
    return withoutManagedFields(bodyOf(await this.#send(call), `${verb} ${subjectOf(call)}`) as Of)
  }
}

function targetOf(
  kind: Kind,
  { name, namespace }: ObjectName,
): Pick<KubeCall, 'kind' | 'namespace'> & ObjectName {
  return { kind, namespace, name }
}
