import { type Clock, isoTime } from '@samsa/base'
import type { KubeApi } from '../kube/api.ts'
import { leaseKind, typeOf } from '../kube/kinds.ts'
import type { KubeLease } from '../kube/objects.ts'

export interface LeaseSettings {
  readonly name: string
  readonly namespace: string
  readonly identity: string
  /** Other candidates may take over a Lease that has been unchanged for this long. */
  readonly durationMs: number
  /** The leading operator replica steps down if it cannot renew the Lease for this long. */
  readonly renewMsMax: number
  /** Interval between attempts to acquire or renew the Lease. */
  readonly retryMs: number
}

/**
 * One candidate's operations on a Lease. Each write is conditional on the resource version that was read, so only
 * one of two concurrent writes succeeds.
 */
export class LeaseClaim {
  readonly #api: KubeApi
  readonly #clock: Clock
  readonly #settings: LeaseSettings
  #seen: { readonly lease: KubeLease; readonly sinceMs: number } | undefined

  constructor(api: KubeApi, clock: Clock, settings: LeaseSettings) {
    this.#api = api
    this.#clock = clock
    this.#settings = settings
  }

  /**
   * Acquires or renews the Lease unless another candidate holds it, and returns the holder. Rejects with status 409
   * if it loses a race.
   */
  async claim(): Promise<string> {
    const { name, namespace, identity, durationMs } = this.#settings
    const lease = await this.#api.get(leaseKind, { name, namespace })
    const other = this.#otherHolder(lease)
    if (other !== undefined) return other
    // Pad the timestamp to microseconds, because Kubernetes rejects a MicroTime with fewer than six fractional
    // digits.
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

  /**
   * Releases the Lease so that another candidate can take over immediately. Does nothing if this process does not
   * hold it.
   */
  async release(): Promise<void> {
    const { name, namespace, identity } = this.#settings
    const lease = await this.#api.get(leaseKind, { name, namespace })
    if (lease?.spec.holderIdentity !== identity) return
    await this.#write(lease, { holderIdentity: '', leaseDurationSeconds: 1 })
  }

  /**
   * Returns the other operator replica that holds the Lease, if the Lease is still valid. Its timestamps come from
   * another clock, so expiry is measured from when this process last saw it change. A deleted Lease stays valid
   * just as long, because its holder has not noticed the deletion yet.
   */
  #otherHolder(lease: KubeLease | undefined): string | undefined {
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

  #write({ metadata }: KubeLease, spec: KubeLease['spec']): Promise<KubeLease> {
    const { resourceVersion } = metadata
    return this.#api.patch(leaseKind, metadata, { metadata: { resourceVersion }, spec })
  }
}
