import { whenWhole } from '../migration/cluster-admin.ts'
import type { Stage } from './stage.ts'
import { type Deed, done, refused, shows, type Step } from './steps.ts'

/**
 * Enough records to keep a throttled reassignment in progress: Apache Kafka lets 1 MB through every 11 s, however
 * low the rate.
 */
const RECORDS = 16
const RECORD_BYTES = 500_000
const [FIRST, SECOND] = ['FOLDER/node-4/data', 'FOLDER/node-4/data-2']
const FAST = 1_000_000_000

const reassign = (words: string): string => `kafka-reassign-partitions BOOT ${words}`
const withPlan = (verb: string, name: string, more: string = ''): string =>
  reassign(`--${verb} --reassignment-json-file FOLDER/${name}.json ${more}`).trimEnd()
const ended = (name: string): Step => shows(withPlan('verify', name), /Clearing topic-level/)
const topic = (until: RegExp): Step => shows('kafka-topics BOOT --describe --topic orders', until)
const broker = (id: number, words: string): string =>
  `kafka-configs BOOT --entity-type brokers --entity-name ${id} ${words}`
const TOPIC_CONFIGS = 'kafka-configs BOOT --entity-type topics --entity-name orders --describe'
const DIRECTORIES = 'kafka-log-dirs BOOT --describe --topic-list orders'
const UNTHROTTLED = /^(?![^]*throttled)/
const whole: Deed = ({ cluster }) => whenWhole(cluster)

function plan(name: string, partition: number, replicas: readonly number[], more = {}): Deed {
  const partitions = [{ topic: 'orders', partition, replicas, ...more }]
  return (stage) => stage.write(`${name}.json`, JSON.stringify({ version: 1, partitions }))
}

/** Produces one batch per record, so that the logs have the same size on both clusters. */
async function fill(stage: Stage): Promise<void> {
  const words = `--num-records ${RECORDS} --record-size ${RECORD_BYTES} --throughput -1`
  const { exitCode, output } = await stage.run(
    `kafka-producer-perf-test BOOT --topic orders ${words}`,
  )
  if (exitCode !== 0) throw new Error(output)
}

const beginning: readonly Step[] = [
  (stage) => stage.addBroker(),
  shows('kafka-cluster list-endpoints BOOT', /BROKER-4/),
  done('kafka-topics BOOT --create --topic orders --replica-assignment 1:2:3'),
  whole,
  fill,
  done('kafka-topics BOOT --alter --topic orders --partitions 2 --replica-assignment 1:2:3,2:3:1'),
  done('kafka-topics BOOT --create --topic __consumer_offsets --replica-assignment 3:1:2,1:2:3'),
  whole,
  // The cordon also determines which directory broker 4 uses for new replicas.
  refused(broker(4, '--alter --add-config cordoned.log.dirs=FOLDER/elsewhere')),
  done(broker(4, `--alter --add-config cordoned.log.dirs=${SECOND}`)),
  shows(broker(4, '--describe'), /cordoned/),
  done(DIRECTORIES),
]

const refusals: readonly Step[] = [
  plan('unknown-broker', 0, [1, 2, 9]),
  refused(withPlan('execute', 'unknown-broker')),
  plan('twice', 0, [1, 2, 2]),
  refused(withPlan('execute', 'twice')),
  plan('unknown-partition', 7, [1, 2, 4]),
  refused(withPlan('execute', 'unknown-partition')),
  plan('unknown-topic', 0, [1, 2, 4], { topic: 'none' }),
  refused(withPlan('execute', 'unknown-topic')),
  plan('wider', 1, [2, 3, 1, 4]),
  refused(withPlan('execute', 'wider', '--disallow-replication-factor-change')),
  plan('unknown-directory', 0, [1, 2, 3], { log_dirs: ['FOLDER/elsewhere', 'any', 'any'] }),
  refused(withPlan('execute', 'unknown-directory')),
]

const throttled: readonly Step[] = [
  plan('move', 0, [4, 2, 3]),
  done(withPlan('execute', 'move', '--throttle 1000')),
  shows(TOPIC_CONFIGS, /throttled/),
  shows(broker(1, '--describe'), /rate=1000 /),
  shows(broker(4, '--describe'), /rate=1000 /),
  done(reassign('--list')),
  done('kafka-reassign-partitions QUORUM --list'),
  done(withPlan('verify', 'move')),
  topic(/Adding Replicas: 4/),
  refused(withPlan('execute', 'wider')),
  done(withPlan('execute', 'move', '--additional --throttle 2000')),
  shows(broker(4, '--describe'), /rate=2000 /),
  done(withPlan('cancel', 'move')),
  done(reassign('--list')),
  topic(/Replicas: 2,3,1\s[^]*Replicas: 2,3,1\s/),
  shows(TOPIC_CONFIGS, UNTHROTTLED),
  shows(`${DIRECTORIES} --broker-list 4`, /^(?![^]*orders-0)/),
  done(withPlan('cancel', 'move')),
  done(withPlan('verify', 'move')),
  done(withPlan('execute', 'move', '--throttle 1000')),
  done(withPlan('execute', 'move', `--additional --throttle ${FAST}`)),
  whole,
  ended('move'),
  shows(TOPIC_CONFIGS, UNTHROTTLED),
  shows(broker(4, '--describe'), UNTHROTTLED),
  topic(/Leader: 4\s+Replicas: 4,2,3\s/),
]

const replicationFactor: readonly Step[] = [
  done(withPlan('execute', 'wider')),
  topic(/Replicas: 2,3,1,4\s+Isr: \d,\d,\d,\d/),
  ended('wider'),
  plan('narrower', 1, [3, 1]),
  done(withPlan('execute', 'narrower')),
  topic(/Replicas: 3,1\s/),
  ended('narrower'),
  plan('back', 1, [3, 1, 2]),
  done(withPlan('execute', 'back')),
  topic(/Replicas: 3,1,2\s+Isr: \d,\d,\d/),
  ended('back'),
  shows(`${DIRECTORIES} --broker-list 4`, /^(?![^]*orders-1)/),
  done(DIRECTORIES),
]

const directories: readonly Step[] = [
  plan('disk', 0, [4, 2, 3], { log_dirs: [SECOND, 'any', 'any'] }),
  refused(withPlan('execute', 'disk')),
  done(broker(4, '--alter --delete-config cordoned.log.dirs')),
  shows(broker(4, '--describe'), /^(?![^]*cordoned)/),
  done(withPlan('execute', 'disk', '--replica-alter-log-dirs-throttle 1000')),
  shows(broker(4, '--describe'), /second=1000 /),
  done(withPlan('verify', 'disk')),
  shows(`${DIRECTORIES} --broker-list 4`, /"isFuture":true/),
  done(withPlan('cancel', 'disk')),
  shows(`${DIRECTORIES} --broker-list 4`, /^(?![^]*"isFuture":true)/),
  done(withPlan('execute', 'disk', `--replica-alter-log-dirs-throttle ${FAST}`)),
  // Retry, because the tool reports the move as cancelled while Apache Kafka swaps in the future replica.
  shows(withPlan('verify', 'disk'), /completed successfully/),
  shows(broker(4, '--describe'), UNTHROTTLED),
  done(`${DIRECTORIES} --broker-list 4`),
  done(broker(4, `--alter --add-config cordoned.log.dirs=${FIRST}`)),
  shows(broker(4, '--describe'), /cordoned/),
  refused(`${DIRECTORIES} --broker-list 9`),
]

/**
 * Drains broker 3 as in docs/operations/moves.md. The generated plan is random, so no later step may print replica
 * placement.
 */
const emptying: readonly Step[] = [
  (stage) =>
    stage.write(
      'topics.json',
      '{"version":1,"topics":[{"topic":"orders"},{"topic":"__consumer_offsets"}]}',
    ),
  refused(reassign('--generate --topics-to-move-json-file FOLDER/topics.json --broker-list 1,2')),
  done(reassign('--generate --topics-to-move-json-file FOLDER/topics.json --broker-list 1,2,4')),
  (stage) => stage.write('plan.json', stage.lastOutput.trim().split('\n').at(-1)!),
  done(withPlan('execute', 'plan')),
  shows(withPlan('verify', 'plan'), /^(?![^]*rather than)[^]*Clearing topic-level/),
  shows('kafka-log-dirs BOOT --describe --broker-list 3', /"partitions":\[\]/),
  whole,
  done(
    'kafka-replica-verification --broker-list BROKERS --topics-include orders --report-interval-ms 100',
  ),
]

/** The reassignment steps. They leave broker 3 without replicas. */
export const moves: readonly Step[] = [
  ...beginning,
  ...refusals,
  ...throttled,
  ...replicationFactor,
  ...directories,
  ...emptying,
]
