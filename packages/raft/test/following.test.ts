import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { type Clock, leaderEpoch, nodeId, offset, uuid } from '@samsa/base'
import {
  topicRecord,
  topicRecordSchema,
  userScramCredentialRecord,
  userScramCredentialRecordSchema,
} from '@samsa/protocol'
import {
  metadataRecord,
  type MetadataRecord,
  type RaftNode,
  type RaftOutcome,
  type RaftTransport,
} from '@samsa/raft'
import type { RaftRequest, RaftResponse } from '@samsa/raft/core'
import { FailingDisk, type HeldCalls } from '@samsa/testkit/failing-disk'
import { expect, test, vi } from 'vitest'
import { buildSnapshot } from '../src/snapshot/build-snapshot.ts'
import { SELF, staticVoter, tools, Workshop } from './support/workshop.ts'

const LEADER = nodeId(2)
const epoch = leaderEpoch(5)
const leader = {
  error: 'NONE',
  epoch,
  leaderId: LEADER,
  leaderEndpoints: [{ name: 'CONTROLLER', host: 'leader', port: 9093 }],
} as const

const topic = (name: string): MetadataRecord =>
  metadataRecord(topicRecordSchema, topicRecord({ name }))

/**
 * A fake KRaft leader that responds with the callback's result. It does not respond if the callback returns
 * undefined.
 */
function leading(
  clock: Clock,
  respond: (request: RaftRequest) => RaftResponse | undefined,
): RaftTransport {
  return {
    send(_to, request, done: (outcome: RaftOutcome) => void) {
      const response = respond(request)
      if (response !== undefined) clock.afterIo(() => done({ response }))
    },
    close() {},
  }
}

/** A clock that can hold back `afterIo` callbacks, so that the test releases them one event loop turn at a time. */
class SlowTurns {
  readonly clock: Clock
  isSlow: boolean
  readonly #held: (() => void)[]

  constructor(real: Clock) {
    this.isSlow = false
    this.#held = []
    this.clock = {
      wallMs: () => real.wallMs(),
      monotonicMs: () => real.monotonicMs(),
      setTimer: (delayMs, callback) => real.setTimer(delayMs, callback),
      endOfTurn: (callback) => real.endOfTurn(callback),
      afterIo: (callback) => {
        if (this.isSlow) this.#held.push(callback)
        else real.afterIo(callback)
      },
    }
  }

  pass(): void {
    this.#held.shift()?.()
  }
}

const fetched = {
  api: 'Fetch',
  ...leader,
  logStartOffset: offset(0),
  diverging: null,
  snapshot: null,
  records: new Uint8Array(0),
} as const

test('if a snapshot replaces the log during delivery, listeners continue from the snapshot', async () => {
  await using workshop = new Workshop()
  const before = await workshop.lead()
  const { epoch: own } = before.raft.leaderAndEpoch()
  // Write far more records than a Raft listener receives in one event loop turn.
  for (let index = 0; index < 100; index++) {
    before.raft.append(
      own,
      Array.from({ length: 100 }, () => topic('x'.repeat(500))),
    )
  }
  await workshop.stop(before)

  const id = { offset: offset(90_000), epoch }
  const draft = { id, lastContainedLogTimestampMs: 7, kraftVersion: 0, voters: null }
  const file = buildSnapshot(tools, { ...draft, records: [topic('kept')] }, 7)
  let fetches = 0
  const transport = leading(workshop.doors.clock, (request) => {
    if (request.api === 'FetchSnapshot') {
      const piece = { position: 0, sizeBytes: file.length, bytes: file }
      return { api: 'FetchSnapshot', ...leader, snapshot: id, ...piece }
    }
    if (request.api !== 'Fetch') return undefined
    if (request.replica.id < 0) return { ...fetched, highWatermark: offset(-1) }
    fetches++
    if (fetches === 1) return { ...fetched, highWatermark: offset(10_001) }
    return fetches === 2 ? { ...fetched, highWatermark: offset(-1), snapshot: id } : undefined
  })
  const staticVoters = [1, 2, 3].map((voter) => staticVoter(nodeId(voter)))
  // Raft listeners get only one chunk of the log per event loop turn. With slow turns, the snapshot arrives long
  // before they have the whole log.
  const turns = new SlowTurns(workshop.doors.clock)
  const options = { staticVoters, transport, clock: turns.clock }
  const started = await workshop.load(workshop.doors.disk, options)
  turns.isSlow = true
  void started.raft.start()
  const begun = { api: 'BeginQuorumEpoch', ...leader, voter: null } as const
  started.raft.handle(begun, () => {})
  const expectNotified = (): void => {
    turns.pass()
    expect(started.listener.snapshots).toHaveLength(1)
  }
  await vi.waitFor(expectNotified, { timeout: 60_000, interval: 20 })
  expect(started.failures).toEqual([])
  expect(started.listener.snapshots[0]!.records).toEqual([topic('kept')])
  // Check that the Raft listener had received some but not all log records when the snapshot arrived.
  expect(started.listener.records.length).toBeGreaterThan(0)
  expect(started.listener.records.length).toBeLessThan(10_000)
})

test('a restarted follower reports its leader immediately', async () => {
  await using workshop = new Workshop()
  const staticVoters = [1, 2, 3].map((voter) => staticVoter(nodeId(voter)))
  const silent = leading(workshop.doors.clock, () => undefined)
  const options = { staticVoters, transport: silent }
  const first = await workshop.load(workshop.doors.disk, options)
  const led = first.raft.start()
  const begun = { api: 'BeginQuorumEpoch', ...leader, voter: null } as const
  first.raft.handle(begun, () => {})
  await led
  expect(first.listener.leaders).toEqual([{ leaderId: LEADER, epoch }])
  await workshop.stop(first)

  const second = await workshop.load(workshop.doors.disk, options)
  await second.raft.start()
  expect(second.listener.leaders).toEqual([{ leaderId: LEADER, epoch }])
  await workshop.stop(second)
})

test('a follower gets an error if the leader cannot read its log, so it does not retry immediately', async () => {
  await using workshop = new Workshop()
  const before = await workshop.lead()
  before.raft.append(before.raft.leaderAndEpoch().epoch, [topic('a')])
  await workshop.stop(before)

  const failing = new FailingDisk(workshop.doors.disk)
  const { log, raft } = await workshop.lead(failing.disk)
  const heal = failing.fail(['read', 'readNow'], /\.log$/, 'DISK_TOO_MANY_FILES')
  const replica = { id: LEADER, directoryId: log.directoryId }
  const logEnd = { offset: offset(0), epoch: leaderEpoch(0) }
  const wanted = { highWatermark: Infinity, waitMsMax: 500, bytesMax: 1_000_000 }
  const request = { api: 'Fetch', epoch: leaderEpoch(2), replica, logEnd, ...wanted } as const
  const fetch = (): Promise<RaftResponse> =>
    new Promise((resolve) => {
      raft.handle(request, resolve)
    })
  expect(await fetch()).toMatchObject({ error: 'UNKNOWN_SERVER_ERROR' })
  heal()
  expect(await fetch()).toMatchObject({ error: 'NONE' })
})

/**
 * A transport that grants every vote and ignores other requests. `onVote` runs before the candidate gets the
 * response.
 */
function electing(clock: Clock, onVote: () => void): RaftTransport {
  return leading(clock, (request) => {
    if (request.api !== 'Vote') return undefined
    if (!request.isPreVote) onVote()
    const { api, epoch: its } = request
    const unled = { leaderId: nodeId(-1), leaderEndpoints: [] }
    return { api, error: 'NONE', epoch: its, ...unled, isGranted: true }
  })
}

const threeVoters = [1, 2, 3].map((id) => ({
  ...staticVoter(nodeId(id)),
  endpoints: [{ name: 'CONTROLLER', host: `n${id}`, port: 9093 }],
}))

/**
 * Makes the other KRaft voters report empty logs. Until they do, a replica that started with an empty log does not
 * vote.
 */
function reportEmptyLogs(raft: RaftNode): void {
  for (const { id } of threeVoters) {
    if (id === SELF) continue
    const logEnd = { offset: offset(0), epoch: leaderEpoch(0) }
    const candidate = { id, directoryId: uuid('LXhJPt2FVoAU9poXTy9PZw') }
    const terms = { candidate, voter: null, logEnd, isPreVote: true }
    raft.handle({ api: 'Vote', epoch: raft.state.epoch, ...terms }, () => {})
  }
}

test('a replica that loses leadership while its election is being persisted does not lead', async () => {
  await using workshop = new Workshop()
  const failing = new FailingDisk(workshop.doors.disk)
  let held: HeldCalls | undefined
  const transport = electing(workshop.doors.clock, () => {
    held ??= failing.hold(['rename'], /quorum-state/)
  })
  const { listener, raft } = await workshop.load(failing.disk, {
    staticVoters: threeVoters,
    transport,
  })
  raft.start().catch(() => undefined)
  reportEmptyLogs(raft)
  await expect.poll(() => raft.state.role.name).toBe('leader')
  const later = leaderEpoch(raft.state.epoch + 1)
  raft.handle({ api: 'BeginQuorumEpoch', ...leader, epoch: later, voter: null }, () => {})
  held?.release()
  const isFollowing = { leaderId: LEADER, epoch: later }
  await expect.poll(() => listener.leaders).toContainEqual(isFollowing)
  expect(listener.leaders.map(({ leaderId }) => leaderId)).not.toContain(SELF)
  await raft.close()
})

test('a closed node has no pending writes to its directory', async () => {
  await using workshop = new Workshop()
  const failing = new FailingDisk(workshop.doors.disk)
  const silent = leading(workshop.doors.clock, () => undefined)
  const options = { staticVoters: threeVoters, transport: silent }
  const { raft } = await workshop.load(failing.disk, options)
  raft.start().catch(() => undefined)
  const held = failing.hold(['rename'], /quorum-state/)
  raft.handle({ api: 'BeginQuorumEpoch', ...leader, voter: null }, () => {})
  await expect.poll(() => held.paths.size).toBe(1)
  let isClosed = false
  const closed = raft.close().then(() => {
    isClosed = true
  })
  for (let turns = 0; turns < 20; turns++) await new Promise((resolve) => setImmediate(resolve))
  expect(isClosed).toBe(false)
  held.release()
  await closed
  expect(readFileSync(`${workshop.logDirectory}/quorum-state`, 'utf8')).toContain('"leaderEpoch":5')
})

test('an exception after persisting a vote or epoch fails the node, not the process', async () => {
  await using workshop = new Workshop()
  const staticVoters = [1, 2, 3].map((voter) => staticVoter(nodeId(voter)))
  const transport = leading(workshop.doors.clock, () => {
    throw new Error('a bug')
  })
  const { failures, raft } = await workshop.load(workshop.doors.disk, { staticVoters, transport })
  raft.start().catch(() => undefined)
  raft.handle({ api: 'BeginQuorumEpoch', ...leader, voter: null }, () => {})
  await expect.poll(() => failures).toMatchObject([{ message: 'a bug' }])
})

test('a restarted voter keeps its vote, although static voters have no directory ids', async () => {
  await using workshop = new Workshop()
  const transport = leading(workshop.doors.clock, () => undefined)
  const options = { staticVoters: threeVoters, transport }
  const directoryId = uuid('LXhJPt2FVoAU9poXTy9PZw')
  const logEnd = { offset: offset(0), epoch: leaderEpoch(0) }
  const asked = {
    api: 'Vote',
    epoch: leaderEpoch(7),
    voter: null,
    logEnd,
    isPreVote: false,
  } as const
  const grants = async (raft: RaftNode, candidate: number): Promise<boolean> => {
    const request = { ...asked, candidate: { id: nodeId(candidate), directoryId } }
    const response = await new Promise<RaftResponse>((resolve) => {
      raft.handle(request, resolve)
    })
    return response.api === 'Vote' && response.isGranted
  }
  for (let life = 1; life <= 2; life++) {
    const started = await workshop.load(workshop.doors.disk, options)
    started.raft.start().catch(() => undefined)
    reportEmptyLogs(started.raft)
    expect(await grants(started.raft, 2)).toBe(true)
    expect(await grants(started.raft, 3)).toBe(false)
    await workshop.stop(started)
  }
})

test('a node with records that the others lost does not restart until an operator intervenes', async () => {
  await using workshop = new Workshop()
  const before = await workshop.lead()
  before.raft.append(before.raft.leaderAndEpoch().epoch, [topic('a')])
  await workshop.stop(before)

  let fetches = 0
  const forgetful = leading(workshop.doors.clock, ({ api }) => {
    if (api !== 'Fetch') return undefined
    fetches++
    if (fetches === 1) return { ...fetched, highWatermark: offset(2) }
    const diverging = { offset: offset(0), epoch: leaderEpoch(0) }
    return { ...fetched, highWatermark: offset(0), diverging }
  })
  const options = { staticVoters: threeVoters, transport: forgetful }
  const first = await workshop.load(workshop.doors.disk, options)
  first.raft.start().catch(() => undefined)
  first.raft.handle({ api: 'BeginQuorumEpoch', ...leader, voter: null }, () => {})
  await expect.poll(() => first.failures).toMatchObject([{ code: 'RAFT_DATA_LOST' }])
  await workshop.stop(first)

  const again = workshop.load(workshop.doors.disk, options)
  await expect(again).rejects.toThrow(/below offset 2 is committed.*remove .*data-lost/)
  rmSync(`${workshop.logDirectory}/data-lost`)
  const second = await workshop.load(workshop.doors.disk, options)
  expect(second.log.logEndOffset).toBe(2)
  await workshop.stop(second)

  for (const name of readdirSync(workshop.logDirectory)) {
    if (name !== 'quorum-state') rmSync(`${workshop.logDirectory}/${name}`, { recursive: true })
  }
  const emptied = await workshop.load(workshop.doors.disk, options)
  expect(emptied.raft.state).toMatchObject({ epoch, log: { endOffset: 0 } })
  await workshop.stop(emptied)
})

test('a snapshot is fetched and loaded without holding all of it in memory', async () => {
  await using workshop = new Workshop()
  const id = { offset: offset(90_000), epoch }
  // Use records that make snapshot batches of several sizes, the first one larger than a single file read.
  const records = Array.from({ length: 8000 }, (_, index) => {
    const salt = new Uint8Array(index < 1024 ? 300 : 100).fill(index)
    return metadataRecord(userScramCredentialRecordSchema, userScramCredentialRecord({ salt }))
  })
  const head = { id, lastContainedLogTimestampMs: 7, kraftVersion: 0, voters: null }
  const file = buildSnapshot(tools, { ...head, records }, 7)
  let isSent = false
  const transport = leading(workshop.doors.clock, (request) => {
    if (request.api === 'FetchSnapshot') {
      const { api, position } = request
      const bytes = file.subarray(position, position + 300_000)
      isSent = position + bytes.length === file.length
      return { api, ...leader, snapshot: id, position, sizeBytes: file.length, bytes }
    }
    if (request.api !== 'Fetch' || isSent) return undefined
    return { ...fetched, highWatermark: offset(-1), snapshot: id }
  })
  const { disk } = workshop.doors
  const reads = [vi.spyOn(disk, 'read'), vi.spyOn(disk, 'readNow')]
  const readFile = vi.spyOn(disk, 'readFile')
  const started = await workshop.load(disk, { staticVoters: threeVoters, transport })
  started.raft.start().catch(() => undefined)
  started.raft.handle({ api: 'BeginQuorumEpoch', ...leader, voter: null }, () => {})
  await expect.poll(() => started.listener.snapshots.length).toBe(1)
  const loaded = buildSnapshot(tools, started.listener.snapshots[0]!, 7)
  expect(Buffer.compare(loaded, file)).toBe(0)
  const sizes = reads.flatMap(({ mock }) => mock.calls.map(([, into]) => into.length))
  expect(Math.max(...sizes)).toBeLessThan(file.length / 3)
  expect(readFile.mock.calls.filter(([path]) => /\d{20}-\d{10}\./.test(path))).toEqual([])
  await workshop.stop(started)
})
