import { addressText, type Clock, type Logger, type Timer } from '@samsa/base'
import type { QuorumVoter } from '@samsa/config'
import type { MetadataDelta, MetadataImage, MetadataPublisher } from '@samsa/metadata'
import type { RaftClient } from '@samsa/raft'

/**
 * Delay before logging that `controller.quorum.voters` contradicts the controllers' registrations. After a restart,
 * the metadata has outdated registrations until each controller has registered again.
 */
const SETTLE_MS = 10_000

export interface VotersCheckOptions {
  readonly clock: Clock
  readonly logger: Logger
  /** The voters listed in `controller.quorum.voters`. */
  readonly listed: readonly QuorumVoter[]
  readonly quorum: Pick<RaftClient, 'kraftVersion' | 'voters'>
}

/**
 * Warns if `controller.quorum.voters` has disagreed with the controllers' registered ports for ten seconds. That
 * means that two nodes have different voter lists, or that two processes share a node ID. Nodes do not exchange the
 * setting, so they cannot compare it directly.
 */
export class VotersCheck implements MetadataPublisher {
  readonly name = 'voters check'
  readonly #options: VotersCheckOptions
  #warning: string | undefined = undefined
  #timer: Timer | undefined = undefined
  #isClosed = false

  constructor(options: VotersCheckOptions) {
    this.#options = options
  }

  publish(_delta: MetadataDelta, image: MetadataImage): void {
    const { clock, listed, logger, quorum } = this.#options
    if (this.#isClosed || listed.length === 0) return
    const warning =
      quorum.kraftVersion() > 0
        ? checkDynamicVoters(this.#options)
        : (checkVoterPorts(listed, image) ?? checkRegisteredIds(listed, image))
    if (warning === this.#warning) return
    this.#warning = warning
    this.#timer?.cancel()
    if (warning === undefined) return
    this.#timer = clock.setTimer(SETTLE_MS, () => logger.log('warn', warning))
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }
}

/** From `kraft.version` 1 the metadata log defines the voters, and the static list is ignored. */
function checkDynamicVoters({ listed, quorum }: VotersCheckOptions): string | undefined {
  const [named, voting] = [idsText(listed.map(({ id }) => id)), idsText(quorum.voters())]
  if (named === voting) return undefined
  return (
    `controller.quorum.voters lists ${named} but is ignored: the metadata log defines the voters as ` +
    `${voting}, and the cluster needs a majority of those`
  )
}

function checkRegisteredIds(
  listed: readonly QuorumVoter[],
  { cluster }: MetadataImage,
): string | undefined {
  const [named, joined] = [
    idsText(listed.map(({ id }) => id)),
    idsText([...cluster.controllers.keys()]),
  ]
  // Skip the comparison if no controller is registered, as is always the case before `metadata.version` 3.7.
  if (cluster.controllers.size === 0 || named === joined) return undefined
  return (
    `controller.quorum.voters lists ${named}, but the registered controllers are ${joined}: use the same ` +
    'list on all nodes'
  )
}

function idsText(ids: readonly number[]): string {
  return ids.toSorted((one, other) => one - other).join(', ')
}

/**
 * Returns a warning if a voter's port in `controller.quorum.voters` differs from the port that the voter has
 * registered; otherwise undefined.
 */
export function checkVoterPorts(
  voters: readonly QuorumVoter[],
  { cluster }: Pick<MetadataImage, 'cluster'>,
): string | undefined {
  for (const { host, id, port } of voters) {
    const endpoints = cluster.controllers.get(id)?.endpoints ?? []
    const [registered] = endpoints
    if (registered === undefined || endpoints.some((it) => it.port === port)) continue
    return (
      `controller.quorum.voters lists ${id}@${addressText({ host, port })}, but controller ${id} ` +
      `registered ${addressText(registered)}: use the same list on all nodes, and give each node a unique node.id`
    )
  }
  return undefined
}
