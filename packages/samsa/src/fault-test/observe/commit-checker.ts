import { partitionName } from '@samsa/base'
import type {
  CreateTopicsRequest,
  EndTxnRequest,
  OffsetCommitRequest,
  ProduceRequest,
  ShareAcknowledgeRequest,
  TxnOffsetCommitRequest,
} from '@samsa/protocol'
import type { Finding } from '../finding.ts'
import type { FaultTestSettings } from '../settings.ts'
import type { Timeline } from '../timeline.ts'
import type { TrackedRecord } from '../tracked-record.ts'
import type { Workload } from '../workload.ts'
import {
  type ClientRequest,
  producerKeyOf,
  type TopicReference,
  type Topics,
} from './client-request.ts'

export const ACCEPT = 1
export const RELEASE = 2
export const REJECT = 3

/** A worker of `samsa/queue` creates this topic for its first retry, and may accept that job before it reads the topic. */
const BACKOFF_TOPIC = /\.queue\.(.+\.)?backoff$/

/** A commit or an acknowledgement, with the unfinished records that it covers. */
interface Commit {
  readonly text: string
  readonly records: readonly TrackedRecord[]
}

interface OpenTransaction {
  readonly outputs: Set<TrackedRecord>
  readonly commits: Commit[]
}

export interface CommitCheckerOptions {
  readonly settings: FaultTestSettings
  readonly topics: Topics
  readonly workload: Workload
  readonly timeline: Timeline
  readonly fail: (finding: Finding) => void
}

/**
 * Checks each commit against the records that the application has submitted. A commit that covers any other record
 * would lose it in a crash, so no crash is needed to find the loss.
 */
export class CommitChecker {
  checkedCount: number = 0
  readonly #options: CommitCheckerOptions
  /** By producer ID and epoch, which keeps a fenced producer apart from its successor. */
  readonly #transactions = new Map<string, OpenTransaction>()
  #writesOtherTopics = false
  #readsOtherTopics = false

  constructor(options: CommitCheckerOptions) {
    this.#options = options
  }

  /**
   * Whether the application writes and reads other topics, such as repartition or retry topics. It may then commit a
   * record long before the output has it, so only the outcome can be checked.
   */
  get hasStages(): boolean {
    return this.#writesOtherTopics && this.#readsOtherTopics
  }

  isInOpenTransaction(record: TrackedRecord): boolean {
    return [...this.#transactions.values()].some(({ outputs }) => outputs.has(record))
  }

  coversUnsubmitted(request: ClientRequest): boolean {
    const commits =
      request.trigger === 'EndTxn'
        ? this.#transactionOf(request.body).commits
        : this.#listCommits(request)
    return commits.some(({ records }) => records.some(({ isSubmitted }) => !isSubmitted))
  }

  /** Checks a request as it arrives, because a commit is wrong even if a fault keeps it from the broker. */
  check(request: ClientRequest): void {
    const { apiName, body } = request
    this.#recordOtherTopics(request)
    if (apiName === 'TxnOffsetCommit') return
    const transaction = apiName === 'EndTxn' ? this.#transactionOf(body) : undefined
    if (transaction !== undefined && !(body as EndTxnRequest).committed) {
      this.#transactions.delete(producerKeyOf(body as EndTxnRequest))
      this.#options.timeline.add('the application aborts a transaction', idsOf(transaction.outputs))
      return
    }
    const { fail, timeline, workload } = this.#options
    for (const { text, records } of transaction?.commits ?? this.#listCommits(request)) {
      this.checkedCount++
      timeline.add(text, idsOf(records))
      const record = records.find((it) => !it.isSubmitted && !transaction?.outputs.has(it))
      if (record === undefined || this.hasStages) continue
      const found = `${text}, but ${workload.describe(record)} has not been processed. A crash now would lose it.`
      fail({ outcome: 'committed-early', record, text: `The ${found.slice('the '.length)}` })
    }
  }

  /** Records that a broker handles a batch of the output. */
  addOutputs(records: readonly TrackedRecord[], transactionalProducer: string | undefined): void {
    for (const record of records) {
      if (transactionalProducer === undefined) record.isSubmitted = true
      else this.#open(transactionalProducer).outputs.add(record)
    }
  }

  /** Records that a broker handles a request, and returns the function to call if the request succeeds. */
  handle(request: ClientRequest): () => void {
    const { trigger, body } = request
    if (trigger === 'TxnOffsetCommit') {
      const commits = this.#listCommits(request)
      return () => void this.#transactionOf(body).commits.push(...commits)
    }
    if (trigger !== 'EndTxn') {
      const commits = this.#listCommits(request)
      return () => finish(commits)
    }
    const transaction = this.#transactionOf(body)
    for (const record of transaction.outputs) record.isSubmitted = true
    this.#transactions.delete(producerKeyOf(body as EndTxnRequest))
    return () => finish(transaction.commits)
  }

  #recordOtherTopics({ apiName, body }: ClientRequest): void {
    const { isInput, isOutput } = this.#options.topics
    const isOther = (topic: TopicReference): boolean => !isInput(topic) && !isOutput(topic)
    if (apiName === 'Produce')
      this.#writesOtherTopics ||= (body as ProduceRequest).topicData.some(isOther)
    else if (['Fetch', 'ListOffsets', 'ShareFetch'].includes(apiName))
      this.#readsOtherTopics ||= (body as { topics: TopicReference[] }).topics.some(isOther)
    else if (apiName === 'CreateTopics') {
      const { topics } = body as CreateTopicsRequest
      this.#readsOtherTopics ||= topics.some(({ name }) => BACKOFF_TOPIC.test(name))
    }
  }

  #transactionOf(body: unknown): OpenTransaction {
    return this.#open(producerKeyOf(body as EndTxnRequest | TxnOffsetCommitRequest))
  }

  #open(producer: string): OpenTransaction {
    const transaction = this.#transactions.get(producer) ?? { outputs: new Set(), commits: [] }
    this.#transactions.set(producer, transaction)
    return transaction
  }

  #listCommits({ trigger, body }: ClientRequest): readonly Commit[] {
    const { group } = this.#options.settings
    if (group !== undefined && (body as { readonly groupId?: string }).groupId !== group) return []
    if (trigger === 'ShareAcknowledge')
      return this.#listAcknowledgements(body as ShareAcknowledgeRequest)
    if (trigger === 'OffsetCommit' || trigger === 'TxnOffsetCommit')
      return this.#listOffsets(body as OffsetCommitRequest, trigger === 'TxnOffsetCommit')
    return []
  }

  #listOffsets(request: OffsetCommitRequest, isTransactional: boolean): readonly Commit[] {
    const { settings, topics, workload } = this.#options
    const how = isTransactional ? ' in a transaction' : ''
    return request.topics
      .filter(topics.isInput)
      .flatMap(({ partitions }) => partitions)
      .map(({ partitionIndex, committedOffset }) => ({
        text: `the group ${request.groupId} commits offset ${committedOffset} of ${partitionName(settings.input!, partitionIndex)}${how}`,
        records: workload
          .slice(partitionIndex, 0, Number(committedOffset))
          .filter(({ isFinished }) => !isFinished),
      }))
  }

  #listAcknowledgements(request: ShareAcknowledgeRequest): readonly Commit[] {
    const { topics, workload } = this.#options
    const partitions = request.topics.filter(topics.isInput).flatMap((it) => it.partitions)
    return partitions.flatMap(({ partitionIndex, acknowledgementBatches }) =>
      acknowledgementBatches.flatMap(({ firstOffset, lastOffset, acknowledgeTypes }) =>
        workload.slice(partitionIndex, firstOffset, lastOffset + 1).flatMap((record, index) => {
          const type = acknowledgeTypes[acknowledgeTypes.length === 1 ? 0 : index]
          if (type !== ACCEPT && type !== REJECT) return []
          const verb = type === ACCEPT ? 'accepts' : 'rejects'
          const text = `the share group ${request.groupId} ${verb} offset ${record.offset}`
          return [{ text, records: [record] }]
        }),
      ),
    )
  }
}

function finish(commits: readonly Commit[]): void {
  for (const record of commits.flatMap(({ records }) => records)) record.isFinished = true
}

export function idsOf(records: Iterable<TrackedRecord>): readonly string[] {
  return Array.from(records, ({ id }) => id)
}
