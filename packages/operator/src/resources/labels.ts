/** Label and annotation keys. Those with the `samsa/` prefix are Samsa's; the rest are Strimzi's. */

export const label = {
  cluster: 'strimzi.io/cluster',
  kind: 'strimzi.io/kind',
  name: 'strimzi.io/name',
  componentType: 'strimzi.io/component-type',
  podName: 'strimzi.io/pod-name',
  poolName: 'strimzi.io/pool-name',
  brokerRole: 'strimzi.io/broker-role',
  controllerRole: 'strimzi.io/controller-role',
  controller: 'strimzi.io/controller',
  controllerName: 'strimzi.io/controller-name',
  /**
   * Set to `true` on every object that this operator creates, to distinguish them from Strimzi's objects with the
   * same names.
   */
  managed: 'samsa/managed',
} as const

export const annotation = {
  pauseReconciliation: 'strimzi.io/pause-reconciliation',
  manualRollingUpdate: 'strimzi.io/manual-rolling-update',
  deletePodAndClaims: 'strimzi.io/delete-pod-and-pvc',
  skipScaleDownCheck: 'strimzi.io/skip-broker-scaledown-check',
  nextNodeIds: 'strimzi.io/next-node-ids',
  removeNodeIds: 'strimzi.io/remove-node-ids',
  forceRenew: 'strimzi.io/force-renew',
  forceReplace: 'strimzi.io/force-replace',
  /** On a pod: the digest of its definition in the StrimziPodSet when it was created. */
  revision: 'strimzi.io/revision',
  storage: 'strimzi.io/storage',
  deleteClaim: 'strimzi.io/delete-claim',
  kafkaVersion: 'strimzi.io/kafka-version',
  configurationHash: 'strimzi.io/configuration-hash',
  caKeyGeneration: 'strimzi.io/ca-key-generation',
  caCertGeneration: 'strimzi.io/ca-cert-generation',
  clusterCaKeyGeneration: 'strimzi.io/cluster-ca-key-generation',
  clusterCaCertGeneration: 'strimzi.io/cluster-ca-cert-generation',
  clientsCaCertGeneration: 'strimzi.io/clients-ca-cert-generation',
  serverCertHash: 'strimzi.io/server-cert-hash',
  /** On a pod: the digest of the CA certificates that it trusts. */
  trustHash: 'samsa/trust-hash',
  nodePools: 'strimzi.io/node-pools',
  kraft: 'strimzi.io/kraft',
  /** On a StrimziPodSet: the comma-separated pod names of all controllers in the cluster. */
  voters: 'samsa/voters',
  /** On a StrimziPodSet, as JSON: the pool settings that its pods need, in case the pool is deleted. */
  poolSpec: 'samsa/pool-spec',
  /** On a StrimziPodSet, as JSON: the dynamic configs and quotas that the operator has set in Kafka. */
  liveSettings: 'samsa/live-settings',
  /** On a StrimziPodSet, as JSON: the brokers that the operator is draining, and those that it has cordoned. */
  drains: 'samsa/drains',
  /** On a claim, as JSON: the cluster and the nodes that it belongs to. */
  claimRecord: 'samsa/claim-record',
  /** On a pod, set by the user: restart the pod and discard its lost log directories. */
  giveUpLostVolumes: 'samsa/give-up-lost-volumes',
  /** On a node's ConfigMap: its `server.config` discards lost log directories, until the next pod is ready. */
  givingUp: 'samsa/giving-up-lost-volumes',
  /** The digest of the object as it was last applied. */
  appliedHash: 'samsa/applied-hash',
} as const

/** The label selector for objects that this operator created. */
export const managedSelector = 'samsa/managed=true'
