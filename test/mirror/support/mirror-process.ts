import { ServiceProcess } from '../../support/service-process.ts'

type Properties = Readonly<Record<string, string>>

/** Returns an `mm2.properties` for the flow A->B between single brokers, with short intervals. */
export function mirrorProperties(a: string, b: string, more: Properties = {}): Properties {
  const topics = [
    'config.storage',
    'offset.storage',
    'status.storage',
    'checkpoints.topic',
    'heartbeats.topic',
    'offset-syncs.topic',
  ]
  const duties = ['refresh.topics', 'refresh.groups', 'emit.checkpoints', 'sync.group.offsets']
  return {
    clusters: 'A,B',
    'A.bootstrap.servers': a,
    'B.bootstrap.servers': b,
    'A->B.enabled': 'true',
    'replication.factor': '1',
    ...Object.fromEntries(topics.map((topic) => [`${topic}.replication.factor`, '1'])),
    ...Object.fromEntries(duties.map((duty) => [`${duty}.interval.seconds`, '1'])),
    'sync.group.offsets.enabled': 'true',
    'offset.storage.partitions': '1',
    'status.storage.partitions': '1',
    'A.offset.flush.interval.ms': '1000',
    'B.offset.flush.interval.ms': '1000',
    ...more,
  }
}

/** Runs `samsa mirror FILE` with a health port. Resolves once it has accepted the file; the clusters need not be up. */
export function spawnMirror(properties: Properties): Promise<ServiceProcess> {
  return ServiceProcess.start(['mirror', '-o', 'samsa.http.address=127.0.0.1:0'], { properties })
}
