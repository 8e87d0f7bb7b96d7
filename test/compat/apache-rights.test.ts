import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { recordedRights, rightsAnswers } from '../support/rights/answers.ts'
import { type ListenerName, rightsProperties } from '../support/rights/users.ts'
import { ApacheKafka } from './support/apache-tools.ts'
import { freePortPair } from './support/free-port.ts'

const kit = process.env['SAMSA_PEERS_KIT']

test('the recorded matrix of rights is Apache Kafka’s', async ({ skip }) => {
  skip(kit === undefined, 'Apache Kafka is not here: SAMSA_PEERS_KIT is not set')
  const folder = await mkdtemp(join(tmpdir(), 'samsa-rights-'))
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  const [port, loginPort] = [await freePortPair(), await freePortPair()]
  const ports = {
    PLAINTEXT: port,
    CONTROLLER: port + 1,
    USERS: loginPort,
    CONTROLLER_USERS: loginPort + 1,
  }
  const portOf = (listener: ListenerName): number => ports[listener]
  const kafka = await ApacheKafka.start(
    kit ?? '',
    join(folder, 'apache'),
    port,
    rightsProperties(portOf),
  )
  onTestFinished(() => kafka.stop())
  const answers = await rightsAnswers(portOf)
  if (process.env['UPDATE_GOLDEN'] !== undefined) await writeFile(recordedRights, answers)
  expect(answers).toBe(await readFile(recordedRights, 'utf8'))
})
