/** `pnpm peer`: installs peers ahead of their first use, or runs one of Apache Kafka's tools. */
import { installDocker } from './docker/install.ts'
import { installKafka, installKafkaWithConnectors } from './kafka.ts'
import { installTieredKafka } from './kafka-tier.ts'
import { installKubernetes } from './kubernetes/install.ts'
import { installPeer, type ReleaseName, releases } from './releases.ts'
import { installZooKeeperKafka, zooKeeperReleases } from './zookeeper-kafka.ts'

const oldKafkas = new Map(zooKeeperReleases.map((release) => [`kafka-${release}`, release]))
const names = ['kafka', 'kafka-tier', ...oldKafkas.keys(), ...Object.keys(releases)]
/** These need root, so they are installed only by name. */
const rootNames = ['docker', 'kubernetes']

const USAGE = `usage: pnpm peer install [NAME…]   install these peers, or all: ${names.join(', ')}
                                   as root, and only by name: ${rootNames.join(', ')}
       pnpm peer tool NAME [ARG…]  run a tool of Apache Kafka, such as kafka-topics
`

function reportFailure(error: Error): void {
  process.stderr.write(`${error.message}\n`)
  process.exitCode = 1
}

async function install(name: string): Promise<void> {
  if (name === 'kafka') await installKafka()
  else if (name === 'kafka-tier') await installTieredKafka()
  else if (oldKafkas.has(name)) await installZooKeeperKafka(oldKafkas.get(name)!)
  else if (name === 'docker') await installDocker()
  else if (name === 'kubernetes') await installKubernetes()
  else await installPeer(name as ReleaseName)
}

/** Replaces this process with the tool, so that signals reach the JVM. `env` finds `java` on the PATH. */
async function runTool(name: string, args: readonly string[]): Promise<void> {
  const kafka = await (name.startsWith('connect-') ? installKafkaWithConnectors() : installKafka())
  const [java, javaArgs] = kafka.tool(name, args)
  process.execve!('/usr/bin/env', ['env', java, ...javaArgs], process.env)
}

const [command, ...args] = process.argv.slice(2)
if (command === 'install' && args.every((name) => [...names, ...rootNames].includes(name))) {
  // A failure does not stop the other installations, so that one run reports every missing prerequisite.
  for (const name of args.length > 0 ? args : names) await install(name).catch(reportFailure)
} else if (command === 'tool' && args[0] !== undefined) {
  await runTool(args[0], args.slice(1)).catch(reportFailure)
} else {
  process.stderr.write(USAGE)
  process.exitCode = 2
}
