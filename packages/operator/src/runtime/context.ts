import type { Address, Clock, Logger, Metrics, Random, TlsSettings } from '@samsa/base'
import type { Admin } from '@samsa/client'
import type { KubeApi } from '../kube/api.ts'

/** The dependencies passed to every Kubernetes controller in the operator. */
export interface OperatorContext {
  readonly api: KubeApi
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics
}

/** The subset of `Admin` methods that a caller uses. */
export type AdminOf<Method extends keyof Admin> = Pick<Admin, Method | 'close'>

/** Creates an admin client, which the caller must close. */
export type ConnectAdmin<Client> = (bootstrap: readonly Address[], tls: TlsSettings) => Client

/** A Kubernetes controller, which starts running when it is created. */
export interface ResourceController {
  /** Resolves once the initial list of all watched objects is complete. */
  readonly synced: Promise<void>
  /** Stops the controller. Resolves when the running reconciliations have finished. */
  stop(): Promise<void>
}

/** The most resources of one batch that are reconciled at a time, which bounds the concurrent Kubernetes calls. */
export const BATCH_CONCURRENCY_MAX = 8
