import { messageOf, replaceFile, SerialQueue, type Uuid } from '@samsa/base'
import type { MetadataEvent } from '../metadata/events.ts'
import { DeletionState } from '../metadata/types.ts'
import type { RemotePartition } from '../segments/types.ts'
import { decodeCheckedJson, encodeCheckedJson } from '../work/checked-json.ts'
import { readFileIfThere } from '../work/files.ts'
import { Job } from '../work/job.ts'
import { TierError } from '../work/problems.ts'
import type { TaskContext } from './context.ts'
import type { DeletedTopic } from './types.ts'

const FILE = 'remote-log-deleted-topics.json'
const FILE_BYTES_MAX = 64 * 1024 * 1024

type Deletion = Omit<DeletedTopic, 'wasTiered'>

const partitionsOf = ({ name, id, partitionCount }: Deletion): RemotePartition[] =>
  Array.from({ length: partitionCount }, (_, partition) => ({
    topic: name,
    topicId: id,
    partition,
  }))

export function deletionOf(
  { host }: TaskContext,
  partition: RemotePartition,
  state: DeletionState,
): MetadataEvent {
  const authored = { brokerId: host.nodeId, eventTimestampMs: host.clock.wallMs() }
  return { type: 'deletion', value: { ...partition, state, ...authored } }
}

/** Records in the metadata topic the deletions that this node has seen. A file keeps them until then. */
export class DeletedTopics {
  readonly #context: TaskContext
  readonly #pending = new Map<Uuid, Deletion>()
  readonly #file = new SerialQueue()
  readonly #job: Job

  constructor(context: TaskContext, signal: AbortSignal) {
    this.#context = context
    this.#job = new Job(
      { ...context.jobSettings, signal },
      {
        run: () => this.#record(),
        report: context.problems.reporter('delete'),
        failureText: 'The deletion of a tiered topic cannot be recorded, so its objects remain',
      },
    )
    void this.#withFile(() => this.#load()).then(() => this.#job.request())
  }

  add({ name, id, partitionCount, wasTiered }: DeletedTopic): void {
    const topic = { name, id, partitionCount }
    if (!wasTiered && !partitionsOf(topic).some((one) => this.#context.metadata.knows(one))) return
    this.#pending.set(id, topic)
    void this.#save()
    this.#job.request()
  }

  /** Resolves once the file is written. */
  idle(): Promise<void> {
    return this.#file.idle()
  }

  async #record(): Promise<void> {
    const context = this.#context
    const { metadata } = context
    const topics = [...this.#pending.values()]
    if (topics.length === 0) return
    const marks = topics
      .flatMap(partitionsOf)
      .filter((partition) => metadata.segmentsOf(partition)?.deletion === undefined)
      .map((partition) => deletionOf(context, partition, DeletionState.MARKED))
    if (marks.length > 0) await metadata.append(marks)
    for (const { id } of topics) this.#pending.delete(id)
    await this.#save()
  }

  async #load(): Promise<void> {
    const { disk, directory } = this.#context.host
    const bytes = await readFileIfThere(disk, `${directory}/${FILE}`, FILE_BYTES_MAX)
    if (bytes === undefined) return
    const decoded = decodeCheckedJson(bytes)
    if (typeof decoded !== 'object') throw new TierError(`the file is ${decoded}`)
    for (const topic of decoded.content as Deletion[]) this.#pending.set(topic.id, topic)
  }

  #save(): Promise<void> {
    const { disk, directory } = this.#context.host
    return this.#withFile(() =>
      replaceFile(disk, directory, FILE, [encodeCheckedJson([...this.#pending.values()])]),
    )
  }

  /** Without the file, objects may be left behind, and are then reported. */
  #withFile(work: () => Promise<void>): Promise<void> {
    return this.#file.run(work).catch((error: unknown) => {
      this.#context.host.logger.log('warn', `cannot use ${FILE}`, { error: messageOf(error) })
    })
  }
}
