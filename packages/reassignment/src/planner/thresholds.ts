import type { Thresholds } from '../model/index.ts'

/** The goal thresholds default to Cruise Control's, except `negligible` and `balance.topicLeaders`, which it lacks. */
export const defaultThresholds: Thresholds = {
  capacity: { disk: 0.8, bytesIn: 0.8, bytesOut: 0.8, cpu: 0.7 },
  balance: {
    disk: 1.1,
    bytesIn: 1.1,
    bytesOut: 1.1,
    cpu: 1.1,
    replicas: 1.1,
    leaders: 1.1,
    topicReplicas: 3,
    topicLeaders: 1.1,
  },
  lowUtilization: { disk: 0, bytesIn: 0, bytesOut: 0, cpu: 0 },
  negligible: { disk: 100_000, bytesIn: 1000, bytesOut: 1000, cpu: 0.01 },
  replicasPerBrokerMax: 10_000,
  topicReplicaGapMin: 2,
  topicReplicaGapMax: 40,
  topicsWithMinLeaders: new Set(),
  topicLeadersPerBrokerMin: 1,
}
