import { spawn } from 'node:child_process'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startPeer } from '@samsa/test/peers/start-peer'
import { endProcess } from '@samsa/test/end-process'
import type { SamsaProgram } from '../compare/samsa-program.ts'

export interface RunningMirror {
  readonly pid: number
  readonly logFile: string
  stop(): Promise<void>
}

export interface MirrorSetup {
  readonly source: string
  readonly target: string
  readonly topic: string
  readonly codec: 'none' | 'lz4'
  /** Whether to leave the producer's and the consumer's sizes at their defaults. */
  readonly isUntuned: boolean
}

const TUNING = {
  'source.consumer.max.poll.records': '2000',
  'source.consumer.receive.buffer.bytes': '-1',
  'target.producer.batch.size': '262144',
  'target.producer.send.buffer.bytes': '-1',
}

/** Both sides get the same file. */
function buildProperties(setup: MirrorSetup): Record<string, string> {
  const internal = ['checkpoints.topic', 'heartbeats.topic', 'offset-syncs.topic']
  const stores = ['config.storage', 'offset.storage', 'status.storage']
  return {
    clusters: 'source,target',
    'source.bootstrap.servers': setup.source,
    'target.bootstrap.servers': setup.target,
    'source->target.enabled': 'true',
    topics: setup.topic,
    'sync.group.offsets.enabled': 'true',
    'source.consumer.isolation.level': 'read_committed',
    // Without this, Apache's MirrorMaker would write a compressed topic uncompressed.
    'target.producer.compression.type': setup.codec,
    'target.offset.flush.interval.ms': '1000',
    'replication.factor': '1',
    ...Object.fromEntries([...internal, ...stores].map((of) => [`${of}.replication.factor`, '1'])),
    ...(setup.isUntuned ? {} : TUNING),
  }
}

export async function startApacheMirror(setup: MirrorSetup): Promise<RunningMirror> {
  const { source: bootstrap, target } = setup
  const peer = await startPeer('mirror', { bootstrap, target, config: buildProperties(setup) })
  return { pid: peer.pid, logFile: peer.log, stop: () => peer.remove() }
}

export function startSamsaMirror(
  setup: MirrorSetup,
  program: SamsaProgram,
  directory: string,
): RunningMirror {
  const [file, logFile] = [join(directory, 'mm2.properties'), join(directory, 'mirror.log')]
  const lines = Object.entries(buildProperties(setup)).map((entry) => entry.join('='))
  writeFileSync(file, lines.join('\n'))
  const log = openSync(logFile, 'w')
  const child = spawn(process.execPath, [program.entry, 'mirror', file], {
    stdio: ['ignore', log, log],
  })
  closeSync(log)
  const stop = async (): Promise<void> => void (await endProcess(child, 'SIGTERM'))
  return { pid: child.pid!, logFile, stop }
}
