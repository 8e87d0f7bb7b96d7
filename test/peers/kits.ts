/**
 * A kit is a directory outside the repository with a script that installs peers. If its variable is set, the kit's
 * installations replace those in the cache.
 */
import { join } from 'node:path'
import { runProgram } from './run-program.ts'

const kafkaKit = process.env['SAMSA_PEERS_KIT'] || undefined
const ecosystemKit = process.env['SAMSA_ECOSYSTEM_KIT'] || undefined

export const hasKafkaKit: boolean = kafkaKit !== undefined

/** Lets the kit install an Apache Kafka release, and returns its directory. Undefined without a kit. */
export async function installKafkaWithKit(version: string): Promise<string | undefined> {
  if (kafkaKit === undefined) return undefined
  const script = join(kafkaKit, 'kafka')
  const env = { ...process.env, KAFKA_VERSION: version }
  await runProgram(script, ['install'], { env })
  return runProgram(script, ['home'], { env })
}

/** Lets the kit install another peer, and returns its directory. Undefined without a kit. */
export async function installPeerWithKit(name: string): Promise<string | undefined> {
  if (ecosystemKit === undefined) return undefined
  const output = await runProgram(join(ecosystemKit, 'peer'), [name, 'install'])
  return (JSON.parse(output) as { home: string }).home
}
