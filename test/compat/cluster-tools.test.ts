import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import type { ToolOutcome } from './support/apache-tools.ts'
import { play } from './support/cluster-play.ts'
import { acts } from './support/cluster-steps.ts'
import { sampleSeats, ThreeServers } from './support/three-servers.ts'
import { linesOf } from './support/told-lines.ts'
import { ToolShell } from './support/tool-shell.ts'

const kit = process.env['SAMSA_PEERS_KIT']
const reason = 'requires Apache Kafka and its tools: SAMSA_PEERS_KIT is not set'
const MINUTES_5_MS = 300_000

/** Tool outcomes by phase name and command. */
type Told = ReadonlyMap<string, ReadonlyMap<string, ToolOutcome>>

const properties: readonly string[] = [
  'min.insync.replicas=2',
  'offsets.topic.replication.factor=3',
  // Leaders move only when a phase requests an election.
  'auto.leader.rebalance.enable=false',
  // Disable retention, because the sample's records are old.
  'log.retention.ms=-1',
  // Fence a killed broker sooner than the default of 9 seconds.
  'broker.session.timeout.ms=3000',
  'broker.heartbeat.interval.ms=500',
]

/** Runs all phases on a fresh copy of the sample cluster, so that IDs, records and ports are always the same. */
async function playAll(shell: ToolShell, who: 'apache' | 'samsa'): Promise<Told> {
  const folder = await mkdtemp(join(tmpdir(), 'samsa-cluster-tools-'))
  const own = who === 'samsa' ? ['samsa.features.tolerate=true', 'samsa.http.address='] : []
  const seats = await sampleSeats(kit ?? '', 'quorum-clean', folder, [...properties, ...own])
  const cluster = await (who === 'apache'
    ? ThreeServers.apache(kit ?? '', seats)
    : ThreeServers.samsa(seats))
  try {
    const told = new Map<string, ReadonlyMap<string, ToolOutcome>>()
    for (const [name, act] of Object.entries(acts)) {
      told.set(name, await play({ cluster, seats, shell }, act))
    }
    return told
  } finally {
    await cluster.kill()
    await rm(folder, { recursive: true, force: true })
  }
}

describe('Apache Kafka’s tools print the same for a three-node Samsa cluster as for Apache Kafka', () => {
  let theirs: Told | undefined
  let ours: Told | undefined

  beforeAll(async () => {
    if (kit === undefined) return
    const shell = await ToolShell.start(kit)
    try {
      theirs = await playAll(shell, 'apache')
      ours = await playAll(shell, 'samsa')
    } finally {
      await shell.close()
    }
  }, MINUTES_5_MS)

  describe.each(Object.entries(acts))('%s', (act, { commands }) => {
    test.for(commands)('%s', (command, { skip }) => {
      skip(kit === undefined, reason)
      const [their, our] = [theirs, ours].map((told) => told!.get(act)!.get(command)!)
      expect(linesOf(our!)).toEqual(linesOf(their!))
      expect(our!.exitCode).toBe(their!.exitCode)
    })
  })
})
