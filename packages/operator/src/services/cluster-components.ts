import type { Component } from '../component/component.ts'
import type { ClusterFacts, ClusterPlan } from '../model/plan.ts'
import { planBalancer } from './balancer.ts'
import { planEntityOperator } from './entity-operator.ts'
import { planKafkaExporter } from './kafka-exporter.ts'

/** Lists the components that a `Kafka` resource enables. */
export function planClusterComponents(plan: ClusterPlan, facts: ClusterFacts): Component[] {
  return [
    planEntityOperator(plan, facts),
    planKafkaExporter(plan, facts),
    planBalancer(plan, facts),
  ].filter((component) => component !== undefined)
}
