import type { Address, Clock, Logger, Metrics, Random, TlsSettings } from '@samsa/base'
import type { Admin } from '@samsa/client'
import type { KubeApi } from '../kube/api.ts'

/** What every controller is given. */
export interface OperatorContext {
  readonly api: KubeApi
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics
}

/** The methods of an admin client that somebody uses. */
export type AdminOf<Method extends keyof Admin> = Pick<Admin, Method | 'close'>

/** The caller closes the client. */
export type ConnectAdmin<Client> = (bootstrap: readonly Address[], tls: TlsSettings) => Client

/** Runs from its creation on. */
export interface Controller {
  /** Resolves once it has listed all that it watches. */
  readonly synced: Promise<void>
  /** Resolves when the passes that are running have ended. */
  stop(): Promise<void>
}
