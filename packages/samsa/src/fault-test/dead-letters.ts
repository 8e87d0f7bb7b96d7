import { sleep } from '@samsa/base'
import type { ProduceRequest } from '@samsa/protocol'
import type { FaultTargets } from './inject/fault-context.ts'
import { type ClientRequest, readBatches, type TopicReference } from './observe/client-request.ts'
import { idsOf } from './observe/commit-checker.ts'
import { RECORD, type Timeline } from './timeline.ts'
import type { Traffic } from './traffic.ts'

/** Accepting any other topic would let an audit topic hide a loss. */
const USUAL_NAME = /(^|[._-])(dl[qt]|dead)($|[._-])|dead[._-]?letter/i
/** A seed's first dead letter is held this long, so that a commit that does not wait for it arrives first. */
const HOLD_MS = 300

/** Follows the records that the application produces to topics other than the output. */
export class DeadLetters {
  readonly #targets: FaultTargets
  readonly #timeline: Timeline
  readonly #traffic: Traffic
  #namesById: ReadonlyMap<string | undefined, string> = new Map()
  #hold: Promise<void> | undefined

  constructor(targets: FaultTargets, timeline: Timeline, traffic: Traffic) {
    this.#targets = targets
    this.#timeline = timeline
    this.#traffic = traffic
  }

  /** Resolves when the request may go on to the broker. */
  async onProduce(request: ClientRequest): Promise<void> {
    const { clock, control, observer, schemas, settings, topics } = this.#targets
    const body = request.body as ProduceRequest
    for (const topic of body.topicData.filter((it) => !topics.isOutput(it))) {
      const name = await this.#findName(topic)
      if (name === undefined) continue
      const isDeadLetter =
        settings.deadLetter === undefined
          ? USUAL_NAME.test(name) && name !== settings.input
          : name === settings.deadLetter
      for (const batch of readBatches(body, (it) => it === topic, control.cluster.tools)) {
        const copies = await Promise.all(batch.records.map(async (it) => schemas?.decode(it) ?? it))
        const records = copies.flatMap((copy) => observer.identifyCopy(copy) ?? [])
        this.#timeline.add(`the application produces ${RECORD} to ${name}`, idsOf(records))
        if (isDeadLetter) {
          this.#traffic.read(name)
          await (this.#hold ??= sleep(clock, HOLD_MS))
          const isTopic = (it: TopicReference): boolean =>
            topic.name ? it.name === name : it.topicId === topic.topicId
          request.deadLetters = [...request.deadLetters, { batch, isTopic, records }]
        } else
          observer.otherTopics.set(
            name,
            new Set([...(observer.otherTopics.get(name) ?? []), ...records]),
          )
      }
    }
  }

  async #findName({ name, topicId }: TopicReference): Promise<string | undefined> {
    if (name) return name
    if (!this.#namesById.has(topicId)) {
      const all = await this.#targets.control.admin.listTopics()
      this.#namesById = new Map(all.map((it) => [it.topicId, it.name]))
    }
    return this.#namesById.get(topicId)
  }
}
