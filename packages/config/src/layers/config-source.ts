/** ConfigSource codes of a DescribeConfigs response (KIP-226). */
export const configSource: {
  readonly topic: 1
  readonly dynamicBroker: 2
  readonly dynamicDefaultBroker: 3
  readonly staticBroker: 4
  readonly default: 5
  readonly brokerLogger: 6
  readonly clientMetrics: 7
  readonly group: 8
} = {
  topic: 1,
  dynamicBroker: 2,
  dynamicDefaultBroker: 3,
  staticBroker: 4,
  default: 5,
  brokerLogger: 6,
  clientMetrics: 7,
  group: 8,
}

/** Kafka's codes for the types of resource that have configs (`ConfigResource.Type`). */
export const resourceType: {
  readonly topic: 2
  readonly broker: 4
  readonly brokerLogger: 8
  readonly clientMetrics: 16
  readonly group: 32
} = { topic: 2, broker: 4, brokerLogger: 8, clientMetrics: 16, group: 32 }

/** Resource name of the cluster-wide broker defaults. */
export const CLUSTER_DEFAULT = ''

/** Dynamic configs by resource type and name. The cluster-wide default has the name ''. */
export interface StoredConfigs {
  /** The configs set directly on this resource; empty if there are none. */
  of(type: number, name: string): ReadonlyMap<string, string>
}
