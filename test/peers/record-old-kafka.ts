/** Records the responses of the real releases that packages/client/test/old-kafka.test.ts replays. */
import { runProgram } from './run-program.ts'
import { startZooKeeperKafka, zooKeeperReleases } from './zookeeper-kafka.ts'

for (const release of zooKeeperReleases) {
  // With its own protocol version, Kafka 3.9 would ignore `message.format.version`, and give topics IDs.
  const protocol = release === '3.9.1' ? '2.7' : ''
  const kafka = await startZooKeeperKafka(release, {
    'num.partitions': 2,
    'inter.broker.protocol.version': protocol,
  })
  try {
    const env = { ...process.env, SAMSA_RECORD_PORT: kafka.bootstrap.split(':')[1] }
    const args = ['run', 'packages/client/test/old-kafka.test.ts', '-t', `^Kafka ${release} `]
    process.stdout.write(`${await runProgram('node_modules/.bin/vitest', args, { env })}\n`)
  } finally {
    await kafka.remove()
  }
}
