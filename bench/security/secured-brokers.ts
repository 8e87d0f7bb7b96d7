import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Address } from '@samsa/base'
import { createCa, issueCertificate } from '@samsa/security/issuing'
import { freePorts } from '@samsa/test/free-ports'
import {
  type ComparedBroker,
  DELETE_SOON,
  type SamsaSetup,
  startApache,
  startSamsa,
} from '../compare/compared-brokers.ts'
import { progress } from '../progress.ts'
import { readTarget, type LoadTarget } from '../saturate/target.ts'

export const HOST = '127.0.0.1'
export const MECHANISM = 'SCRAM-SHA-512'
export const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule'
/** The broker's listeners, which get consecutive ports. `startApache` expects the first two in this order. */
const LISTENERS = ['PLAINTEXT', 'CONTROLLER', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const

/** A broker with TLS and SASL listeners. `bootstrap` is its PLAINTEXT listener. */
export interface SecuredBroker extends ComparedBroker {
  readonly isJvm: boolean
  readonly plaintext: LoadTarget
  readonly ssl: LoadTarget
  readonly saslPlaintext: LoadTarget
  readonly saslSsl: LoadTarget
  /** Path of a client properties file for the `ssl` listener. */
  readonly commandConfig: string
  /** Path of the PEM file with the broker's key and certificate. */
  readonly keyStore: string
}

export interface SamsaSide extends SamsaSetup {
  readonly name: string
  /** Server properties for this node only, as `KEY=VALUE`. */
  readonly overrides?: readonly string[]
}

export interface SecuredBrokerOptions {
  readonly sides: readonly ('apache' | SamsaSide)[]
  /** Server properties for every broker, as `KEY=VALUE`. */
  readonly overrides: readonly string[]
}

/**
 * Starts Samsa and Apache Kafka nodes with the same certificate and runs the callback. Removes the nodes afterwards,
 * even if the callback fails or the process is interrupted.
 */
export async function withSecuredBrokers(
  options: SecuredBrokerOptions,
  use: (sides: readonly SecuredBroker[]) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-compare-'))
  const starts: Promise<SecuredBroker>[] = []
  let removed: Promise<void> | undefined
  const remove = (): Promise<void> =>
    (removed ??= Promise.allSettled(starts.map(async (start) => (await start).stop())).then(() =>
      rmSync(folder, { recursive: true, force: true }),
    ))
  const interrupted = (): void => void remove().finally(() => process.exit(130))
  process.once('SIGINT', interrupted).once('SIGTERM', interrupted)
  try {
    writeCertificates(folder)
    for (const [index, side] of options.sides.entries()) {
      progress(`starting ${side === 'apache' ? 'Apache Kafka' : side.name}`)
      starts.push(startSide(side, folder, join(folder, `broker-${index}`), options.overrides))
      await starts.at(-1)
      if (removed !== undefined) return
    }
    await use(await Promise.all(starts))
  } finally {
    await remove()
    process.off('SIGINT', interrupted).off('SIGTERM', interrupted)
  }
}

function writeCertificates(folder: string): void {
  const common = { nowMs: Date.now(), keyType: 'rsa' } as const
  const ca = createCa({ ...common, subject: { CN: 'bench CA' } })
  const { chain, key } = issueCertificate(ca, {
    ...common,
    subject: { CN: 'bench' },
    hosts: [HOST],
  })
  writeFileSync(join(folder, 'node.pem'), key + chain[0]!)
  writeFileSync(join(folder, 'ca.pem'), ca.chain.join(''))
  const client = [
    'security.protocol=SSL',
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${join(folder, 'ca.pem')}`,
  ]
  writeFileSync(join(folder, 'client.properties'), client.join('\n'))
}

async function startSide(
  setup: 'apache' | SamsaSide,
  folder: string,
  brokerFolder: string,
  overrides: readonly string[],
): Promise<SecuredBroker> {
  const port = await firstOfFreePorts()
  const at = (name: (typeof LISTENERS)[number]): Address => ({
    host: HOST,
    port: port + LISTENERS.indexOf(name),
  })
  const commandConfig = join(folder, 'client.properties')
  const ssl = await readTarget(at('SSL'), commandConfig)
  const properties = [...sharedProperties(folder, port), ...overrides]
  const isJvm = setup === 'apache'
  const side = isJvm
    ? await startApache(brokerFolder, { ports: [port], config: properties })
    : await startSamsaBroker(brokerFolder, at('CONTROLLER').port, properties, setup)
  return {
    ...side,
    isJvm,
    commandConfig,
    keyStore: join(folder, 'node.pem'),
    plaintext: at('PLAINTEXT'),
    ssl,
    saslPlaintext: at('SASL_PLAINTEXT'),
    saslSsl: { ...ssl, ...at('SASL_SSL') },
  }
}

function sharedProperties(folder: string, firstPort: number): readonly string[] {
  const listeners = LISTENERS.map((name, index) => `${name}://${HOST}:${firstPort + index}`).join(
    ',',
  )
  const protocols = LISTENERS.map((name) => `${name}:${name === 'CONTROLLER' ? 'PLAINTEXT' : name}`)
  return [
    `listeners=${listeners}`,
    `advertised.listeners=${listeners}`,
    `listener.security.protocol.map=${protocols.join(',')}`,
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${join(folder, 'node.pem')}`,
    `sasl.enabled.mechanisms=${MECHANISM}`,
    ...['sasl_plaintext', 'sasl_ssl'].map(
      (name) =>
        `listener.name.${name}.${MECHANISM.toLowerCase()}.sasl.jaas.config=${SCRAM_MODULE} required;`,
    ),
  ]
}

async function startSamsaBroker(
  folder: string,
  controllerPort: number,
  properties: readonly string[],
  setup: SamsaSide,
): Promise<ComparedBroker> {
  const file = `${folder}.properties`
  const own = [
    'process.roles=broker,controller',
    'node.id=1',
    'controller.listener.names=CONTROLLER',
    `controller.quorum.voters=1@${HOST}:${controllerPort}`,
    `log.dirs=${folder}`,
    ...DELETE_SOON,
  ]
  writeFileSync(file, [...own, ...properties, ...(setup.overrides ?? [])].join('\n'))
  const clusterId = randomBytes(16).toString('base64url')
  const command = ['broker', 'start', file, '--format', `--cluster-id=${clusterId}`]
  return { ...(await startSamsa(command, folder, setup)), name: setup.name }
}

/**
 * Finds consecutive free ports for all listeners. They are below the ephemeral range, whose ports stay in use for a
 * minute after a TLS handshake storm.
 */
async function firstOfFreePorts(): Promise<number> {
  for (;;) {
    // Each of these ports is the first of a free pair.
    const ports = await freePorts(Math.ceil(LISTENERS.length / 2))
    if (ports.every((port, index) => port === ports[0]! + 2 * index)) return ports[0]!
  }
}
