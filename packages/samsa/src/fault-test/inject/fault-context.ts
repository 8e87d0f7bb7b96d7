import type { Clock } from '@samsa/base'
import type { Reply } from '../../testing/hooked-cluster.ts'
import type { Instances } from '../application/instances.ts'
import type { ClusterControl } from '../cluster-control.ts'
import type { ClientRequest, Topics } from '../observe/client-request.ts'
import type { Observer } from '../observe/observer.ts'
import type { StoredRows } from '../observe/stored-rows.ts'
import type { Schemas } from '../schemas.ts'
import type { FaultTestSettings } from '../settings.ts'
import type { Workload } from '../workload.ts'

/** The parts of a seed's run that faults act on. */
export interface FaultTargets {
  readonly settings: FaultTestSettings
  readonly clock: Clock
  readonly control: ClusterControl
  readonly instances: Instances
  readonly observer: Observer
  readonly rows: StoredRows | undefined
  readonly schemas: Schemas | undefined
  readonly topics: Topics
  readonly workload: Workload
}

/** What a fault gets when its request arrives. */
export interface FaultContext extends FaultTargets {
  readonly request: ClientRequest
  /** Passes the request to the broker. The promise may never settle if that broker is killed. */
  readonly handle: () => Promise<Reply>
  /** Makes the work a part of the fault, which ends only when the work is done. Returns the same promise. */
  readonly include: (work: Promise<void>) => Promise<void>
  /** Keeps a node's followers from receiving records, until the returned function is called. */
  readonly holdReplication: (nodeId: number) => () => void
  /** Lets the fault reply to later requests, until the returned function is called. */
  readonly interceptLater: (effect: LaterEffect) => () => void
  /** The producers, by ID and epoch, that the brokers have forgotten. */
  readonly forgottenProducers: Set<string>
}

/** Returns undefined to leave the request alone. */
export type LaterEffect = (context: FaultContext) => Promise<Reply> | undefined

/** Causes a fault, and decides the reply to the request at which it began. */
export type FaultEffect = (context: FaultContext) => Promise<Reply>
