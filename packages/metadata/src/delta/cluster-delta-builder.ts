import { type NodeId, nodeId, type Uuid } from '@samsa/base'
import type {
  BrokerRegistrationChangeRecord,
  RegisterBrokerRecord,
  RegisterControllerRecord,
} from '@samsa/protocol'
import { MetadataReplayError } from '../image/errors.ts'
import type {
  BrokerRegistrationImage,
  ClusterImage,
  ControllerRegistrationImage,
  EndpointImage,
} from '../image/image.ts'

/**
 * Collects changes to broker and controller registrations. Methods throw `MetadataReplayError` if a record
 * contradicts the current state.
 */
export class ClusterDeltaBuilder {
  readonly #before: ClusterImage
  /** The new state of each changed node; null if it was unregistered. */
  readonly #brokers = new Map<NodeId, BrokerRegistrationImage | null>()
  readonly #controllers = new Map<NodeId, ControllerRegistrationImage | null>()

  constructor(before: ClusterImage) {
    this.#before = before
  }

  get isEmpty(): boolean {
    return this.#brokers.size === 0 && this.#controllers.size === 0
  }

  registerBroker(record: RegisterBrokerRecord): void {
    const id = nodeId(record.brokerId)
    this.#brokers.set(id, {
      id,
      epoch: record.brokerEpoch,
      incarnationId: record.incarnationId,
      endpoints: record.endPoints.map(endpointOf).sort(byName),
      features: record.features.map(featureOf).sort(byName),
      rack: record.rack,
      isFenced: record.fenced,
      inControlledShutdown: record.inControlledShutdown,
      directories: sorted(record.logDirs),
      cordonedDirectories: sorted(record.cordonedLogDirs ?? []),
    })
  }

  unregisterBroker(brokerId: number): void {
    this.#brokers.set(nodeId(brokerId), null)
  }

  registerController(record: RegisterControllerRecord): void {
    const id = nodeId(record.controllerId)
    this.#controllers.set(id, {
      id,
      incarnationId: record.incarnationId,
      endpoints: record.endPoints.map(endpointOf).sort(byName),
      features: record.features.map(featureOf).sort(byName),
    })
  }

  unregisterController(controllerId: number): void {
    this.#controllers.set(nodeId(controllerId), null)
  }

  setFenced(brokerId: number, brokerEpoch: number, isFenced: boolean, offset: number): void {
    const broker = this.#broker(brokerId, brokerEpoch, offset)
    this.#brokers.set(broker.id, { ...broker, isFenced })
  }

  changeBroker(record: BrokerRegistrationChangeRecord, offset: number): void {
    const before = this.#broker(record.brokerId, record.brokerEpoch, offset)
    const isFenced = changedFlag(record.fenced, before.isFenced)
    const inControlledShutdown = changedFlag(
      record.inControlledShutdown,
      before.inControlledShutdown,
    )
    if (isFenced === undefined || inControlledShutdown === undefined) {
      const why = `fenced ${record.fenced}, inControlledShutdown ${record.inControlledShutdown}`
      throw new MetadataReplayError(
        offset,
        `the registration change of broker ${before.id} has invalid values: ${why}`,
      )
    }
    this.#brokers.set(before.id, {
      ...before,
      isFenced,
      inControlledShutdown,
      directories: record.logDirs.length === 0 ? before.directories : sorted(record.logDirs),
      cordonedDirectories:
        record.cordonedLogDirs === null
          ? before.cordonedDirectories
          : sorted(record.cordonedLogDirs),
    })
  }

  build(): { cluster: ClusterImage; changed: ReadonlySet<NodeId> } {
    const brokers = applyChanges(this.#before.brokers, this.#brokers)
    const controllers = applyChanges(this.#before.controllers, this.#controllers)
    return { cluster: { brokers, controllers }, changed: new Set(this.#brokers.keys()) }
  }

  #broker(brokerId: number, brokerEpoch: number, offset: number): BrokerRegistrationImage {
    const id = nodeId(brokerId)
    const changed = this.#brokers.get(id)
    const broker = changed === undefined ? this.#before.brokers.get(id) : changed
    if (broker === undefined || broker === null) {
      throw new MetadataReplayError(offset, `broker ${brokerId} is not registered`)
    }
    if (broker.epoch !== brokerEpoch) {
      const why = `broker ${brokerId} has epoch ${broker.epoch}, not ${brokerEpoch}`
      throw new MetadataReplayError(offset, why)
    }
    return broker
  }
}

function applyChanges<Registration>(
  before: ReadonlyMap<NodeId, Registration>,
  changes: ReadonlyMap<NodeId, Registration | null>,
): ReadonlyMap<NodeId, Registration> {
  const after = new Map(before)
  for (const [id, registration] of changes) {
    if (registration === null) after.delete(id)
    else after.set(id, registration)
  }
  return after
}

/** Decodes a three-valued field: −1 false, 0 unchanged, 1 true. Returns undefined for any other value. */
function changedFlag(change: number, before: boolean): boolean | undefined {
  if (change === 0) return before
  return change === 1 || change === -1 ? change === 1 : undefined
}

function endpointOf(endpoint: EndpointImage): EndpointImage {
  const { name, host, port, securityProtocol } = endpoint
  return { name, host, port, securityProtocol }
}

function featureOf(feature: {
  readonly name: string
  readonly minSupportedVersion: number
  readonly maxSupportedVersion: number
}): { name: string; min: number; max: number } {
  const { name, minSupportedVersion, maxSupportedVersion } = feature
  return { name, min: minSupportedVersion, max: maxSupportedVersion }
}

/** Sorts by name, because Apache Kafka writes these lists in arbitrary hash map order. */
function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : 1
}

function sorted(directories: readonly Uuid[]): readonly Uuid[] {
  return [...directories].sort()
}
