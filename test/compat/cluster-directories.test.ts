import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  type ClusterView,
  HAND,
  RECORDS_PER_TURN,
  viewCluster,
  writeTurn,
} from './support/cluster-view.ts'
import { CLEANED_GAP, type Dump, dumpBy, filesIn } from './support/dump-log.ts'
import { logHashes } from './support/log-hashes.ts'
import { toldOf } from './support/told-sample.ts'
import {
  bootstrapOf,
  dataOf,
  nodeIds,
  sampleSeats,
  type Seats,
  ThreeServers,
} from './support/three-servers.ts'
import { ToolShell } from './support/tool-shell.ts'
import { freePorts } from '../support/free-ports.ts'

const kit = process.env['SAMSA_PEERS_KIT']
const reason = 'requires Apache Kafka: SAMSA_PEERS_KIT is not set'
const MINUTES_5_MS = 300_000

/** A group in the data samples whose Apache Kafka consumers have left. */
const GROUP = 'g-quorum'

/** The implementation that runs the three nodes in each phase. */
const turns = ['samsa', 'apache', 'samsa'] as const

interface Origin {
  readonly seats: (folder: string) => Promise<Seats>
  /** Extra arguments for the first `samsa broker start`. */
  readonly words: readonly string[]
  readonly ending: 'stop' | 'kill'
  /** The sample's subdirectory that records what Apache Kafka's clients read from it. */
  readonly told?: string
}

const common: readonly string[] = [
  'min.insync.replicas=2',
  'offsets.topic.replication.factor=3',
  'transaction.state.log.replication.factor=3',
  'transaction.state.log.min.isr=2',
  // Disable expiry, because the samples' records and offset commits are old.
  'log.retention.ms=-1',
  'offsets.retention.minutes=100000000',
  // A killed broker can register again only after its old session expires, by default after 9 seconds.
  'broker.session.timeout.ms=3000',
  'broker.heartbeat.interval.ms=500',
]

async function ownSeats(folder: string): Promise<Seats> {
  const free = await freePorts(2 * nodeIds.length)
  const [ports, controllerPorts] = [free.slice(0, nodeIds.length), free.slice(nodeIds.length)]
  const voters = nodeIds.map((id) => `${id}@127.0.0.1:${controllerPorts[id - 1]}`)
  const quorum = `controller.quorum.voters=${voters.join(',')}`
  return { folder, ports, controllerPorts, properties: [...common, quorum] }
}

const origins: Readonly<Record<string, Origin>> = {
  'quorum-clean': {
    seats: (folder) => sampleSeats(kit ?? '', 'quorum-clean', folder, common),
    ...{ words: [], ending: 'stop', told: 'expect' },
  },
  'quorum-killed': {
    seats: (folder) => sampleSeats(kit ?? '', 'quorum-killed', folder, common),
    ...{ words: [], ending: 'kill', told: 'expect-before-kill' },
  },
  'created by Samsa': {
    seats: ownSeats,
    ...{ words: ['--format', '--cluster-id', 'cvg9ezd6_9bYPfH-GOwyRQ'], ending: 'stop' },
  },
}

/** The cluster's state at the start and at the end of one phase. */
interface Turn {
  readonly found: ClusterView
  readonly left: ClusterView
}

interface Journey {
  readonly turns: readonly Turn[]
  /** The kafka-dump-log output for all logs of all nodes. */
  readonly dump: Dump
  /** For each partition, one hash of the log per node that has it. */
  readonly logs: ReadonlyMap<string, readonly string[]>
}

async function travel(shell: ToolShell, origin: Origin, folder: string): Promise<Journey> {
  const seats = await origin.seats(folder)
  const bootstrap = bootstrapOf(seats)
  const look = (): Promise<ClusterView> => viewCluster(shell, bootstrap, [GROUP, HAND])
  const all: Turn[] = []
  for (const [turn, who] of turns.entries()) {
    const tolerant = ['samsa.features.tolerate=true', 'samsa.http.address=']
    const cluster = await (who === 'apache'
      ? ThreeServers.apache(kit ?? '', seats)
      : ThreeServers.samsa(
          { ...seats, properties: [...seats.properties, ...tolerant] },
          turn === 0 ? origin.words : [],
        ))
    try {
      const found = await look()
      await writeTurn(bootstrap, turn)
      all.push({ found, left: await look() })
      await cluster[origin.ending]()
    } finally {
      await cluster.kill()
    }
  }
  const files = await Promise.all(
    nodeIds.map((id) => filesIn(dataOf(seats, id), /-\d+$/, /\.(log|index|timeindex)$/)),
  )
  const dump = await dumpBy(shell, files.flat(), '--deep-iteration')
  return { turns: all, dump, logs: await logHashes(nodeIds.map((id) => dataOf(seats, id))) }
}

describe.each(Object.keys(origins))('the data directories of three nodes, %s', (name) => {
  const origin = origins[name]!
  let shell: ToolShell | undefined
  let folder: string | undefined
  let journey: Journey | undefined

  beforeAll(async () => {
    if (kit === undefined) return
    shell = await ToolShell.start(kit)
    folder = await mkdtemp(join(tmpdir(), 'samsa-three-'))
    journey = await travel(shell, origin, folder)
  }, MINUTES_5_MS)

  afterAll(async () => {
    await shell?.close()
    if (folder !== undefined) await rm(folder, { recursive: true, force: true })
  })

  function travelled(): Journey {
    if (journey === undefined) throw new Error(reason)
    return journey
  }

  test('have the same contents on Samsa as they had on Apache Kafka', async ({ skip }) => {
    skip(kit === undefined, reason)
    skip(origin.told === undefined, 'Samsa created these directories')
    const { found } = travelled().turns[0]!
    const told = await toldOf(join(kit!, 'data-samples', name, origin.told!))
    expect(found.topics.filter((line) => line.includes(' Partition: '))).toEqual(told.partitions)
    for (const [topic, configs] of told.topics) {
      const line = found.topics.find((it) => it.startsWith(`${topic} `)) ?? ''
      expect(line.split(/[ ,]/)).toEqual(expect.arrayContaining([...configs]))
    }
    expect(found.voters).toEqual(told.voters)
    expect(found.records).toEqual(told.records)
    expect(found.offsets[GROUP]).toEqual(told.offsets[GROUP])
  })

  test('accept new writes and keep all existing data', ({ skip }) => {
    skip(kit === undefined, reason)
    for (const [turn, { found, left }] of travelled().turns.entries()) {
      expect(left.topics).toEqual(expect.arrayContaining([...found.topics]))
      expect(left.offsets[GROUP]).toEqual(found.offsets[GROUP])
      const partitions = Object.entries(left.records)
      expect(partitions.length).toBe(Object.keys(found.records).length + 2)
      expect(left.offsets[HAND]).toHaveLength(partitions.length)
      for (const [partition, records] of partitions) {
        const before = found.records[partition] ?? []
        expect(records.slice(0, before.length)).toEqual(before)
        const added = records.slice(before.length).map((line) => line.split(' ').slice(2).join(' '))
        expect(added).toEqual(
          Array.from({ length: RECORDS_PER_TURN }, (_, at) => `turn ${turn} record ${at}`),
        )
      }
    }
  })

  test('look the same to each implementation as the other left them', ({ skip }) => {
    skip(kit === undefined, reason)
    const [samsa, apache, again] = travelled().turns
    expect(apache!.found).toEqual(samsa!.left)
    expect(again!.found).toEqual(apache!.left)
  })

  test('have identical logs on all nodes, in which kafka-dump-log finds no errors', ({ skip }) => {
    skip(kit === undefined, reason)
    const { dump, logs } = travelled()
    expect(dump.complaints.filter((line) => !CLEANED_GAP.test(line))).toEqual([])
    expect(dump.exitCode).toBe(0)
    expect(dump.files.length).toBeGreaterThan(50)
    expect(logs.size).toBeGreaterThan(5)
    for (const [partition, hashes] of logs)
      expect([partition, new Set(hashes).size]).toEqual([partition, 1])
  })
})
