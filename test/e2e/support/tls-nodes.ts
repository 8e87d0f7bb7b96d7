import { join } from 'node:path'
import {
  type Address,
  type Doors,
  entryLogger,
  type TlsIdentity,
  type TlsSettings,
} from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { clusterNodeProperties, loadStaticConfig, type RunningNode, startNode } from '@samsa/broker'
import { createBatchTools, formatStorage, loadNodeAccelerators } from '@samsa/broker/server'
import { ClientConnection, type ClientConnectionOptions } from '@samsa/client/connection'
import { type CertificateOptions, createCa, issueCertificate } from '@samsa/security/issuing'
import { PlainClient } from '../../support/plain-client.ts'
import { freePorts } from '../../support/free-ports.ts'
import { testThreadsConfigs } from '../../support/network-threads.ts'
import { withTestThreads } from './in-process-node.ts'

const HOST = '127.0.0.1'
const nowMs = Date.now()
export const trustedCa: TlsIdentity = createCa({ subject: { CN: 'authority' }, nowMs })
export const untrustedCa: TlsIdentity = createCa({ subject: { CN: 'foreign' }, nowMs })

export function issueNodeCertificate(
  options: Partial<CertificateOptions> = {},
  issuer: TlsIdentity = trustedCa,
): TlsIdentity {
  return issueCertificate(issuer, { subject: { CN: 'node' }, hosts: [HOST], nowMs, ...options })
}

export function pemOf({ chain, key }: TlsIdentity): string {
  return [key, ...chain].join('\n')
}

/** Builds client options with a valid certificate. The argument overrides individual TLS settings. */
export function tlsOptions(changes: Partial<TlsSettings> = {}): Doors & ClientConnectionOptions {
  const settings: TlsSettings = {
    identity: issueNodeCertificate(),
    trusted: trustedCa.chain,
    versions: ['TLSv1.2', 'TLSv1.3'],
    cipherSuites: [],
    clientAuth: 'none',
    checksHostName: true,
    ...changes,
  }
  const limits = { requestMsMax: 20_000, responseBytesMax: 2 ** 24 }
  return {
    ...createNodeDoors(),
    ...limits,
    clientId: 'tls',
    security: { tls: () => settings },
  }
}

export async function tlsClient(
  address: Address,
  changes?: Partial<TlsSettings>,
): Promise<PlainClient> {
  return new PlainClient(await ClientConnection.open(address, tlsOptions(changes)))
}

/** Starts or restarts node `id`. Its log lines are appended to `lines`. */
export type StartTlsNode = (
  id: number,
  overrides: readonly string[],
  lines: string[],
) => Promise<RunningNode>

/**
 * Prepares three in-process nodes with the listeners SSL, INNER and CONTROLLER, all of which require client
 * certificates. Node 1 is the controller. `folder` must contain `node.pem` and `authority.pem`.
 */
export async function planTlsNodes(folder: string): Promise<StartTlsNode> {
  const [controllerPort = 0] = await freePorts(1)
  const nodes = [1, 2, 3].map((id) => ({
    id,
    logDir: join(folder, `${id}`),
    host: HOST,
    port: 0,
    controllerPort,
  }))
  const tools = createBatchTools(loadNodeAccelerators())
  return async (id, overrides, lines) => {
    const loaded = loadStaticConfig({
      propertiesText: clusterNodeProperties(nodes[id - 1]!, nodes.slice(0, 1)),
      overrides: [
        `process.roles=${id === 1 ? 'broker,controller' : 'broker'}`,
        `listeners=SSL://${HOST}:0,INNER://${HOST}:0${id === 1 ? `,CONTROLLER://${HOST}:${controllerPort}` : ''}`,
        'listener.security.protocol.map=SSL:SSL,INNER:SSL,CONTROLLER:SSL',
        'inter.broker.listener.name=INNER',
        'ssl.client.auth=required',
        'ssl.keystore.type=PEM',
        `ssl.keystore.location=${join(folder, 'node.pem')}`,
        'ssl.truststore.type=PEM',
        `ssl.truststore.location=${join(folder, 'authority.pem')}`,
        ...testThreadsConfigs,
        ...overrides,
      ],
    })
    if (!loaded.ok) throw loaded.failure[0]!
    const config = loaded.value
    await formatStorage({ config, clusterId: 'c2Ftc2EtdGxzLW5vZGVzLg', ignoreFormatted: true })
    const doors = withTestThreads(createNodeDoors())
    const logger = entryLogger('info', ({ fields, message }) =>
      lines.push(`${message} ${JSON.stringify(fields)}`),
    )
    return startNode({ config, doors, logger, tools, closeDoors: () => doors.compute.close() })
  }
}
