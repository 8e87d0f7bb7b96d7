import { type Clock, isoTime } from '@samsa/base'
import type { KubeApi } from '../kube/api.ts'
import { leaseKind, typeOf } from '../kube/kinds.ts'
import type { Lease } from '../kube/objects.ts'

export interface LeaseSettings {
  readonly name: string
  readonly namespace: string
  readonly identity: string
  /** Others take a lease that has not changed for so long. */
  readonly durationMs: number
  /** A leader that has not renewed for so long gives up. */
  readonly renewMsMax: number
  /** Between attempts to take or renew. */
  readonly retryMs: number
}

/** One candidate's steps on a Lease. Each write names the version that it has read, so of two only one succeeds. */
export class LeaseClaim {
  readonly #api: KubeApi
  readonly #clock: Clock
  readonly #settings: LeaseSettings
  #seen: { readonly lease: Lease; readonly sinceMs: number } | undefined

  constructor(api: KubeApi, clock: Clock, settings: LeaseSettings) {
    this.#api = api
    this.#clock = clock
    this.#settings = settings
  }

  /** Takes or renews the lease unless another holds it, and resolves with its holder. Status 409: another was first. */
  async claim(): Promise<string> {
    const { name, namespace, identity, durationMs } = this.#settings
    const lease = await this.#api.get(leaseKind, { name, namespace })
    const other = this.#otherHolder(lease)
    if (other !== undefined) return other
    // Kubernetes' MicroTime is refused with fewer than six digits.
    const now = isoTime(this.#clock.wallMs()).replace('Z', '000Z')
    const leaseDurationSeconds = Math.ceil(durationMs / 1000)
    const renewed = { holderIdentity: identity, leaseDurationSeconds, renewTime: now }
    if (lease === undefined) {
      const spec = { ...renewed, acquireTime: now, leaseTransitions: 0 }
      await this.#api.create(leaseKind, {
        ...typeOf(leaseKind),
        metadata: { name, namespace },
        spec,
      })
    } else if (lease.spec.holderIdentity === identity) {
      await this.#write(lease, renewed)
    } else {
      const leaseTransitions = (lease.spec.leaseTransitions ?? 0) + 1
      await this.#write(lease, { ...renewed, acquireTime: now, leaseTransitions })
    }
    return identity
  }

  /** Lets the next one in at once. A lease that another holds stays. */
  async release(): Promise<void> {
    const { name, namespace, identity } = this.#settings
    const lease = await this.#api.get(leaseKind, { name, namespace })
    if (lease?.spec.holderIdentity !== identity) return
    await this.#write(lease, { holderIdentity: '', leaseDurationSeconds: 1 })
  }

  /**
   * The times in a lease are of another machine's clock, so only how long we have seen it unchanged counts. One that
   * was deleted holds as long: its holder does not know yet.
   */
  #otherHolder(lease: Lease | undefined): string | undefined {
    const nowMs = this.#clock.monotonicMs()
    const version = this.#seen?.lease.metadata.resourceVersion
    if (lease !== undefined && lease.metadata.resourceVersion !== version) {
      this.#seen = { lease, sinceMs: nowMs }
    }
    if (this.#seen === undefined) return undefined
    const { identity, durationMs } = this.#settings
    const { holderIdentity, leaseDurationSeconds = durationMs / 1000 } = this.#seen.lease.spec
    if (!holderIdentity || holderIdentity === identity) return undefined
    return nowMs - this.#seen.sinceMs < leaseDurationSeconds * 1000 ? holderIdentity : undefined
  }

  #write({ metadata }: Lease, spec: Lease['spec']): Promise<Lease> {
    const { resourceVersion } = metadata
    return this.#api.patch(leaseKind, metadata, { metadata: { resourceVersion }, spec })
  }
}
