import { addressText, type Clock, type Logger, type Timer } from '@samsa/base'
import type { QuorumVoter } from '@samsa/config'
import type { MetadataDelta, MetadataImage, MetadataPublisher } from '@samsa/metadata'
import type { RaftClient } from '@samsa/raft'

/** After a start the metadata has the registrations of before, until each controller has renewed its own. */
const SETTLE_MS = 10_000

export interface VotersCheckOptions {
  readonly clock: Clock
  readonly logger: Logger
  /** `controller.quorum.voters`. */
  readonly listed: readonly QuorumVoter[]
  readonly quorum: Pick<RaftClient, 'kraftVersion' | 'voters'>
}

/**
 * Nodes do not tell each other their `controller.quorum.voters`. Where the list names another port than the
 * controller of that id has registered, either two lists differ, or two processes have one id. A
 * contradiction is logged once it has lasted.
 */
export class VotersCheck implements MetadataPublisher {
  readonly name = 'voters check'
  readonly #options: VotersCheckOptions
  #complaint: string | undefined
  #timer: Timer | undefined
  #isClosed: boolean

  constructor(options: VotersCheckOptions) {
    this.#options = options
    this.#complaint = undefined
    this.#timer = undefined
    this.#isClosed = false
  }

  publish(_delta: MetadataDelta, image: MetadataImage): void {
    const { clock, listed, logger, quorum } = this.#options
    if (this.#isClosed || listed.length === 0) return
    const complaint =
      quorum.kraftVersion() > 0
        ? overruledComplaint(this.#options)
        : (votersComplaint(listed, image) ?? membersComplaint(listed, image))
    if (complaint === this.#complaint) return
    this.#complaint = complaint
    this.#timer?.cancel()
    if (complaint === undefined) return
    this.#timer = clock.setTimer(SETTLE_MS, () => logger.log('warn', complaint))
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }
}

/** From `kraft.version` 1 on the metadata log says who votes. */
function overruledComplaint({ listed, quorum }: VotersCheckOptions): string | undefined {
  const [named, voting] = [idsText(listed.map(({ id }) => id)), idsText(quorum.voters())]
  if (named === voting) return undefined
  return (
    `controller.quorum.voters names ${named} and has no effect: the metadata log gives a vote to ${voting}, ` +
    'and the cluster needs a majority of those'
  )
}

function membersComplaint(
  listed: readonly QuorumVoter[],
  { cluster }: MetadataImage,
): string | undefined {
  const [named, joined] = [
    idsText(listed.map(({ id }) => id)),
    idsText([...cluster.controllers.keys()]),
  ]
  // Before metadata.version 3.7 controllers do not register.
  if (cluster.controllers.size === 0 || named === joined) return undefined
  return (
    `controller.quorum.voters names ${named}, and the controllers that have joined the cluster are ${joined}: ` +
    'see that all nodes have the same list'
  )
}

function idsText(ids: readonly number[]): string {
  return ids.toSorted((one, other) => one - other).join(', ')
}

/** Undefined where the list agrees with what controllers say of themselves. */
export function votersComplaint(
  voters: readonly QuorumVoter[],
  { cluster }: Pick<MetadataImage, 'cluster'>,
): string | undefined {
  for (const { host, id, port } of voters) {
    const endpoints = cluster.controllers.get(id)?.endpoints ?? []
    const [registered] = endpoints
    if (registered === undefined || endpoints.some((it) => it.port === port)) continue
    return (
      `controller.quorum.voters names ${id}@${addressText({ host, port })}, and controller ${id} says that it ` +
      `is at ${addressText(registered)}: give all nodes the same list, and each an id of its own`
    )
  }
  return undefined
}
