import type { Condition, KubeObject } from '../kube/objects.ts'
import type { KeySelector, Quotas, ResourceTemplate } from './shared.ts'

export interface KafkaUser extends KubeObject {
  readonly spec?: {
    readonly authentication?: {
      readonly type: 'tls' | 'tls-external' | 'scram-sha-512'
      readonly password?: { readonly valueFrom: { readonly secretKeyRef?: KeySelector } }
      readonly validityDays?: number
      readonly renewalDays?: number
    }
    readonly authorization?: { readonly type: 'simple'; readonly acls: readonly AclRule[] }
    readonly quotas?: Quotas
    readonly template?: { readonly secret?: ResourceTemplate }
  }
  readonly status?: {
    readonly conditions?: readonly Condition[]
    readonly observedGeneration?: number | undefined
    readonly username?: string | undefined
    readonly secret?: string | undefined
  }
}

export interface AclRule {
  readonly type?: 'allow' | 'deny'
  readonly resource: {
    readonly type: 'topic' | 'group' | 'cluster' | 'transactionalId'
    readonly name?: string
    readonly patternType?: 'literal' | 'prefix'
  }
  readonly host?: string
  readonly operations?: readonly string[]
  /** This field exists only in Strimzi's v1beta2 API. */
  readonly operation?: string
}
