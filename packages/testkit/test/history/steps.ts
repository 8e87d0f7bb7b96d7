import type { Operation } from '@samsa/testkit/history'

/** Helpers for writing test histories (lists of client operations) with one partition and one group. */

export const TOPIC = 'story'
export const GROUP = 'readers'
const place = { topic: TOPIC, partition: 0 }

export function send(value: string, client = 'producer', acks: -1 | 0 | 1 = -1): Operation {
  return { kind: 'send', client, ...place, value, acks, isIdempotent: acks === -1 }
}

/** Builds a test history entry for a send by a non-idempotent producer, which may write its record twice. */
export function sendPlainly(value: string, client = 'producer'): Operation {
  return { kind: 'send', client, ...place, value, acks: -1 }
}

export function acknowledged(value: string, offset: number, client = 'producer'): Operation {
  return { kind: 'acknowledged', client, ...place, value, offset }
}

export function settled(kind: 'failed' | 'unknown', value: string, client = 'producer'): Operation {
  return { kind, client, ...place, value }
}

export function read(value: string, offset: number, client = 'reader', epoch?: number): Operation {
  return { kind: 'read', client, ...place, offset, value, ...(epoch !== undefined && { epoch }) }
}

export function position(offset: number, client = 'reader'): Operation {
  return { kind: 'position', client, ...place, offset }
}

export function end(offset: number, client = 'reader'): Operation {
  return { kind: 'end', client, ...place, offset }
}

export function assigned(client: string, generation?: number): Operation {
  const partitions = [place]
  const which = generation === undefined ? {} : { generation }
  return { kind: 'assigned', client, group: GROUP, ...which, partitions }
}

type GroupKind = 'commit' | 'committed' | 'commitFailed' | 'offsetAsked' | 'offsetFetched'

export function group(kind: GroupKind, offset: number, client = 'reader'): Operation {
  return { kind, client, group: GROUP, ...place, offset }
}

/** Builds two operations: a record's send, and its acknowledgement at `offset`. */
export function written(value: string, offset: number, client = 'producer'): readonly Operation[] {
  return [send(value, client), acknowledged(value, offset, client)]
}

export function commits(offset: number, client = 'reader'): readonly Operation[] {
  return [group('commit', offset, client), group('committed', offset, client)]
}

export function fetches(offset: number, client = 'reader'): readonly Operation[] {
  return [group('offsetAsked', -1, client), group('offsetFetched', offset, client)]
}

/** Builds two operations: a record's send in a transaction, and its acknowledgement at `offset`. */
export function writtenIn(
  transaction: string,
  value: string,
  offset: number,
): readonly Operation[] {
  const sent = { kind: 'send', client: 'producer', ...place, value, acks: -1, transaction } as const
  return [sent, acknowledged(value, offset)]
}

export function offsetIn(transaction: string, offset: number): Operation {
  return { kind: 'commit', client: 'producer', group: GROUP, ...place, offset, transaction }
}

export function ending(step: 'Commit' | 'Committed' | 'Aborted', transaction: string): Operation {
  return { kind: `transaction${step}`, client: 'producer', transaction }
}

export function commitsTransaction(transaction: string): readonly Operation[] {
  return [ending('Commit', transaction), ending('Committed', transaction)]
}
