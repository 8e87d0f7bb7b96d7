/** Journals share sessions as they are on the wire, where the time of each request and response is known. */
import type { Net } from '@samsa/base'
import { NodeClock, NodeNet } from '@samsa/base/node'
import {
  ErrorCode,
  type ShareAcknowledgeResponse,
  type ShareFetchRequest,
  type ShareFetchResponse,
  type ShareFetchResponseTopicPartition,
} from '@samsa/protocol'
import { TamperingNet, type TamperingRules } from '../../sim/support/tampering-net.ts'
import { AcknowledgeCode } from '../../support/inputs/raw-share-consumer.ts'
import { type Completion, type Journal, nowUs } from './journal.ts'

const sessionApis = new Set(['ShareFetch', 'ShareAcknowledge'])

export function createObservedNet(journal: Journal): Net {
  const [net, clock] = [new NodeNet(), new NodeClock()]
  let connections = 0
  return {
    listen: net.listen.bind(net),
    connect: (to, tls) =>
      new TamperingNet({ net, clock }, createRules(journal, ++connections)).connect(to, tls),
  }
}

/** A share session has one request in flight at most, so a response belongs to the last request. */
function createRules(journal: Journal, connection: number): TamperingRules {
  let sentUs = 0
  let sent: readonly Completion[] = []
  return {
    onRequest({ api, request }) {
      if (!sessionApis.has(api.name)) return 'pass'
      sent = listCompletions(request as ShareFetchRequest)
      if (sent.length > 0)
        journal.append({ kind: 'acknowledged', connection, atUs: nowUs(), ranges: sent })
      sentUs = nowUs()
      return 'pass'
    },
    onResponse({ api }, received) {
      const response = received as ShareFetchResponse | ShareAcknowledgeResponse
      if (!sessionApis.has(api.name) || response.errorCode !== ErrorCode.NONE) return
      const receivedUs = nowUs()
      for (const result of response.responses[0]?.partitions ?? []) {
        const partition = result.partitionIndex
        const { acknowledgeErrorCode = result.errorCode, acquiredRecords = [] } =
          result as Partial<ShareFetchResponseTopicPartition>
        const confirmed = sent.filter(([, ofRange]) => ofRange === partition)
        if (acknowledgeErrorCode === ErrorCode.NONE && confirmed.length > 0)
          journal.append({ kind: 'confirmed', connection, atUs: receivedUs, ranges: confirmed })
        if (acquiredRecords.length === 0) continue
        const lockMs = response.acquisitionLockTimeoutMs
        const ranges = acquiredRecords.map(
          (it) => [it.deliveryCount, partition, it.firstOffset, it.lastOffset] as const,
        )
        journal.append({ kind: 'delivered', connection, sentUs, receivedUs, lockMs, ranges })
      }
    },
  }
}

/** Samsa's client gives all offsets of an acknowledgement batch one type. */
function listCompletions({ topics }: ShareFetchRequest): Completion[] {
  return (topics[0]?.partitions ?? []).flatMap(({ partitionIndex, acknowledgementBatches }) =>
    acknowledgementBatches.flatMap(({ firstOffset, lastOffset, acknowledgeTypes: [code] }) => {
      if (code !== AcknowledgeCode.ACCEPT && code !== AcknowledgeCode.REJECT) return []
      const type = code === AcknowledgeCode.ACCEPT ? 'accept' : 'reject'
      return [[type, partitionIndex, firstOffset, lastOffset] as const]
    }),
  )
}
