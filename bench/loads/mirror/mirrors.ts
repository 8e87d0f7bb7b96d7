import { freePorts } from '@samsa/test/free-ports'
import { HOST } from '../../kafka/clients.ts'
import { own } from '../../runner/scope.ts'
import { type Broker, type Product, startDev } from '../../sides/brokers.ts'
import { openPeer, startProcess, writeProperties } from '../../sides/processes.ts'
import { listProfileFlags, samsaProgram, type SamsaProgram } from '../../sides/samsa-program.ts'
import { MIRRORED_TOPIC, MirroredTopic } from './mirrored-topic.ts'
import { openSlowLink } from './slow-link.ts'

const ROUND_TRIP_MS = 50
const TUNING = {
  'source.consumer.max.poll.records': '2000',
  'source.consumer.receive.buffer.bytes': '-1',
  'target.producer.batch.size': '262144',
  'target.producer.send.buffer.bytes': '-1',
}

export interface MirrorSetup {
  readonly codec: 'none' | 'lz4'
  /** The cluster that the mirror reaches over a slow link. */
  readonly far?: 'source' | 'target'
  /** The `batch.size` of the producer that writes to the source, if it is not the Java client's default. */
  readonly batchBytes?: number
}

/**
 * Starts a mirror between two new nodes, because mirrors would otherwise share their offsets. Resolves once it has copied
 * a record of each partition. Both products get the same properties. The nodes are of the mirror's own build, or of
 * the current one for Apache's MirrorMaker.
 */
export async function startMirror(
  product: Product,
  { batchBytes, codec, far }: MirrorSetup,
  isUntuned: boolean,
): Promise<MirroredTopic> {
  const program = product === 'apache' ? await samsaProgram() : product
  const [source, target] = [await startLinkedNode(program), await startLinkedNode(program)]
  const topic = new MirroredTopic(source, target, codec, batchBytes)
  await topic.create()
  const [from, to] = [
    far === 'source' ? source.far : source.bootstrap,
    far === 'target' ? target.far : target.bootstrap,
  ]
  const internal = [
    'checkpoints.topic',
    'heartbeats.topic',
    'offset-syncs.topic',
    'config.storage',
    'offset.storage',
    'status.storage',
  ]
  const config = {
    clusters: 'source,target',
    'source.bootstrap.servers': from,
    'target.bootstrap.servers': to,
    'source->target.enabled': 'true',
    topics: MIRRORED_TOPIC,
    'sync.group.offsets.enabled': 'true',
    'source.consumer.isolation.level': 'read_committed',
    // Without this, Apache's MirrorMaker would write a compressed topic uncompressed.
    'target.producer.compression.type': codec,
    'target.offset.flush.interval.ms': '1000',
    'replication.factor': '1',
    ...Object.fromEntries(internal.map((of) => [`${of}.replication.factor`, '1'])),
    ...(!isUntuned && TUNING),
  }
  await topic.awaitMirror(
    product === 'apache'
      ? await openPeer('mirror', { bootstrap: from, target: to, config })
      : (
          await startProcess(
            'samsa mirror',
            [
              process.execPath,
              [...listProfileFlags(), product.entry, 'mirror', writeProperties(config)],
            ],
            () => true,
          )
        ).process,
  )
  return topic
}

/** Starts a node that has a second listener behind a slow link. */
async function startLinkedNode(program: SamsaProgram): Promise<Broker & { readonly far: string }> {
  const [nearPort = 0, farPort = 0] = await freePorts(2)
  const [near, controller, behind, far] = [nearPort, nearPort + 1, farPort + 1, farPort].map(
    (port) => `${HOST}:${port}`,
  )
  const settings = [
    `listeners=PLAINTEXT://${near},FAR://${behind},CONTROLLER://${controller}`,
    `advertised.listeners=PLAINTEXT://${near},FAR://${far}`,
    `controller.quorum.bootstrap.servers=${controller}`,
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,FAR:PLAINTEXT,CONTROLLER:PLAINTEXT',
  ]
  await own(
    () => openSlowLink(farPort, farPort + 1, ROUND_TRIP_MS),
    (link) => link.close(),
  )
  return { ...(await startDev({ program, settings })), far: far! }
}
