import { existsSync } from 'node:fs'
import { leaderEpoch, nodeId, offset, uuid } from '@samsa/base'
import { topicRecord, topicRecordSchema } from '@samsa/protocol'
import { metadataRecord, type RaftNode, type RaftTransport } from '@samsa/raft'
import type { FetchResponse, RaftResponse, VoteRequest } from '@samsa/raft/core'
import { expect, test } from 'vitest'
import { buildRecordBatch } from '../src/record/batch-codec.ts'
import { staticVoter, tools, Workshop } from './support/workshop.ts'

const epoch = leaderEpoch(5)
const staticVoters = [1, 2, 3].map((id) => ({
  ...staticVoter(nodeId(id)),
  endpoints: [{ name: 'CONTROLLER', host: `n${id}`, port: 9093 }],
}))
const leader = { epoch, leaderId: nodeId(2), leaderEndpoints: staticVoters[1]!.endpoints }

/**
 * Sends a vote request from a candidate with the given log end offset. The candidate's last record, if any, is in
 * epoch 5.
 */
async function requestVote(
  raft: RaftNode,
  id: number,
  end: number,
  terms: Pick<VoteRequest, 'epoch' | 'isPreVote'>,
): Promise<boolean> {
  const candidate = { id: nodeId(id), directoryId: uuid('LXhJPt2FVoAU9poXTy9PZw') }
  const logEnd = { offset: offset(end), epoch: end === 0 ? leaderEpoch(0) : epoch }
  const response = await new Promise<RaftResponse>((resolve) => {
    raft.handle({ api: 'Vote', candidate, voter: null, logEnd, ...terms }, resolve)
  })
  return response.api === 'Vote' && response.isGranted
}

/**
 * A fake leader with three committed records. It returns one record per fetch, and stops responding at the given
 * offset.
 */
function leadingUpTo({ doors: { clock } }: Workshop, end: number): RaftTransport {
  return {
    send(_to, request, done) {
      if (request.api !== 'Fetch' || request.logEnd.offset >= end) return
      const place = { baseOffset: request.logEnd.offset, leaderEpoch: epoch, nowMs: 1 }
      const record = metadataRecord(topicRecordSchema, topicRecord({ name: 'a' }))
      const response: FetchResponse = {
        api: 'Fetch',
        error: 'NONE',
        ...leader,
        epoch: request.epoch,
        highWatermark: offset(3),
        logStartOffset: offset(0),
        diverging: null,
        snapshot: null,
        records: buildRecordBatch(tools, place, [record]),
      }
      clock.afterIo(() => done({ response }))
    },
    close() {},
  }
}

test('a first start needs all voters, and the node reports which are missing', async () => {
  await using workshop = new Workshop()
  const mark = `${workshop.logDirectory}/new-log`
  const transport = leadingUpTo(workshop, 0)
  const { log, raft } = await workshop.load(workshop.doors.disk, { staticVoters, transport })
  expect([log.logEndOffset, existsSync(mark)]).toEqual([0, true])
  raft.start().catch(() => undefined)
  expect(raft.awaitedVoters).toEqual([2, 3])
  const first = { epoch: leaderEpoch(0), isPreVote: true }
  expect(await requestVote(raft, 3, 0, first)).toBe(false)
  expect(raft.awaitedVoters).toEqual([2])
  expect(await requestVote(raft, 2, 0, first)).toBe(true)
  expect(raft.awaitedVoters).toEqual([])
  await expect.poll(() => existsSync(mark)).toBe(false)
  await raft.close()
})

test('a voter with a new disk that restarts while catching up does not vote until it has caught up', async () => {
  await using workshop = new Workshop()
  const mark = `${workshop.logDirectory}/new-log`
  const isVoting = (raft: RaftNode): Promise<boolean> =>
    requestVote(raft, 3, 9, { epoch: leaderEpoch(raft.state.epoch + 1), isPreVote: false })

  const half = { staticVoters, transport: leadingUpTo(workshop, 2) }
  const first = await workshop.load(workshop.doors.disk, half)
  first.raft.start().catch(() => undefined)
  first.raft.handle({ api: 'BeginQuorumEpoch', ...leader, voter: null }, () => {})
  await expect.poll(() => first.raft.state.log.endOffset).toBe(2)
  await workshop.stop(first)
  expect(existsSync(mark)).toBe(true)

  const whole = { staticVoters, transport: leadingUpTo(workshop, 3) }
  const second = await workshop.load(workshop.doors.disk, whole)
  expect(second.log.logEndOffset).toBe(2)
  second.raft.start().catch(() => undefined)
  expect(await isVoting(second.raft)).toBe(false)
  const { state } = second.raft
  const later = { ...leader, epoch: state.epoch, voter: null }
  second.raft.handle({ api: 'BeginQuorumEpoch', ...later }, () => {})
  await expect.poll(() => existsSync(mark)).toBe(false)
  expect(await isVoting(second.raft)).toBe(true)
  await workshop.stop(second)
})

test('a single voter waits for no other voter', async () => {
  await using workshop = new Workshop()
  const { raft } = await workshop.load()
  expect(existsSync(`${workshop.logDirectory}/new-log`)).toBe(false)
  await raft.start()
  expect(raft.awaitedVoters).toEqual([])
})
