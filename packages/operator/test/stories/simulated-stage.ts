import { configMapKind } from '../../src/kube/kinds.ts'
import { configFiles } from '../../src/model/names.ts'
import type { OperatorContext } from '../../src/runtime/context.ts'
import type { SimulatedKafka } from '../support/simulated-kafka.ts'
import { MortalOperator } from './mortal-operator.ts'
import { Player } from './player.ts'
import { CLUSTER, type Stage } from './stage.ts'
import { DISK_BROKER } from './stories.ts'

/** Creates a test scenario runner whose operator runs in this process against a simulated Kafka cluster. */
export function simulatedPlayer(
  context: OperatorContext,
  kafka: SimulatedKafka,
  {
    api = context.api,
    namespace,
    until,
  }: Pick<Stage, 'namespace' | 'until'> & Partial<Pick<Stage, 'api'>>,
): { readonly player: Player; readonly operator: MortalOperator } {
  const cluster = { name: CLUSTER, namespace }
  // Create a topic, so that each step of a rolling restart has replicas to wait for.
  kafka.setTopic(cluster, 'orders', [[0, 1, 2]], 2)
  kafka.setTopic(cluster, 'events', [[DISK_BROKER]])
  const path = `/var/lib/kafka/data-1/kafka-log${DISK_BROKER}`
  kafka
    .memoryOf(cluster)
    .stored.push({ brokerId: DISK_BROKER, topic: 'events', partition: 0, path })
  const valuesOf: Stage['valuesOf'] = (brokers, key, kind) =>
    Promise.all(
      brokers.map(async ({ metadata }) => {
        if (kind === 'dynamic') return kafka.memoryOf(cluster).configs.get(key)
        const lines = (await api.get(configMapKind, metadata))?.data?.[configFiles.server]
        return lines?.split(`\n${key}=`)[1]?.split('\n')[0]
      }),
    )
  return {
    player: new Player({ api, namespace, until, valuesOf }),
    operator: new MortalOperator(
      { ...context, api: kafka.guarded(context.api) },
      namespace,
      kafka.connect,
    ),
  }
}
