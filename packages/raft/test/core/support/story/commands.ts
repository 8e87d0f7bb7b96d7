import type { RaftRequest, SendFailure } from '../../../../src/core/index.ts'
import { latestVoters } from '../../../../src/core/index.ts'
import { configOf, unvoiced } from '../memory-config.ts'
import type { MemoryReplica } from '../memory-replica.ts'
import { textOfVoters } from '../notation.ts'
import { StoryWorld } from './story-world.ts'

/** A command in a scripted Raft scenario. `run` receives the pattern's capture groups. */
interface Command {
  readonly pattern: RegExp
  readonly run: (world: StoryWorld, ...words: readonly string[]) => void
}

const NUMBERS = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven']

/**
 * Parses a Raft scenario's first command, such as `three voters and one observer`. Adding `by the log` selects a
 * dynamic quorum. With `new voters`, the voters start as if they had never caught up with a leader.
 */
export function begin(text: string): StoryWorld | undefined {
  const found = /^(\w+)( new)? voters?( by the log)?(?: and (\w+) observers?)?$/.exec(text)
  if (found === null) return undefined
  const [, voters = '', areNew, byLog, observers = 'no'] = found
  const counts = [voters, observers].map((word) => NUMBERS.indexOf(word))
  const world = new StoryWorld(counts[0]!, counts[1]!, byLog === undefined ? 0 : 1)
  for (const replica of world.replicas) replica.isNew = areNew !== undefined
  return world
}

const on = (
  pattern: RegExp,
  run: (world: StoryWorld, replica: MemoryReplica) => void,
): Command => ({
  pattern,
  run: (world, name) => run(world, world.named(name!)),
})

const event = (pattern: RegExp, kind: 'finalizeVoters' | 'resign' | 'stop'): Command =>
  on(pattern, (_, replica) => replica.handle({ kind }))

const fails = (verb: string, failure: SendFailure): Command => ({
  pattern: new RegExp(`^${verb} (n\\d>n\\d)(?: (\\w+))?$`),
  run: (world, path, api) => world.flight.on(path!, api).fail(failure),
})

export const commands: readonly Command[] = [
  {
    pattern: /^deliver$/,
    run: (world) => world.deliverAll(),
  },
  {
    pattern: /^deliver (n\d>n\d)(?: (\w+))?$/,
    run: (world, path, api) => world.flight.on(path!, api).arrive(),
  },
  fails('lose', 'unreachable'),
  fails('refuse', 'refused'),
  fails('misunderstand', 'unsupported'),
  { pattern: /^hold (n\d>n\d)$/, run: (world, path) => void world.flight.held.add(path!) },
  { pattern: /^release (n\d>n\d)$/, run: (world, path) => void world.flight.held.delete(path!) },
  on(/^cut off (n\d)$/, (world, { name }) => void world.cutOff.add(name)),
  on(/^reconnect (n\d)$/, (world, { name }) => void world.cutOff.delete(name)),

  on(/^(n\d) election timeout$/, (world, replica) => {
    const { role } = replica.state
    if (!('electionDeadlineMs' in role)) throw new Error(`${replica.name} is ${role.name}`)
    world.passTime(replica, role.electionDeadlineMs)
  }),
  on(/^(n\d) fetch timeout$/, (world, replica) => {
    const { role } = replica.state
    if (role.name !== 'follower') throw new Error(`${replica.name} is ${role.name}`)
    world.passTime(replica, role.fetchDeadlineMs)
  }),
  {
    pattern: /^(n\d) waits (\d+) ms$/,
    run: (world, name, ms) => {
      const replica = world.named(name!)
      world.passTime(replica, world.nowMs(replica) + Number(ms))
    },
  },
  {
    pattern: /^(\d+) ms pass$/,
    run: (world, ms) => world.passTimeForAll(Number(ms)),
  },

  { pattern: /^slow disks$/, run: (world) => void (world.isDiskSlow = true) },
  { pattern: /^quick disks$/, run: (world) => void (world.isDiskSlow = false) },
  on(/^disk (n\d)$/, (world, replica) => {
    if (!world.turnDisk(replica)) throw new Error(`${replica.name} writes nothing`)
  }),

  on(/^kill (n\d)$/, (world, replica) => world.stop(replica, false)),
  on(/^power cut (n\d)$/, (world, replica) => world.stop(replica, true)),
  on(/^start (n\d)$/, (_, replica) => replica.start(replica.config.self.id)),
  {
    pattern: /^move (n\d) to port (\d+)$/,
    run: (world, name, port) => {
      const replica = world.named(name!)
      const { config } = replica
      const endpoints = config.endpoints.map((one) => ({ ...one, port: Number(port) }))
      replica.config = { ...config, endpoints }
    },
  },
  on(/^(n\d) is reconfigured$/, (world, replica) => {
    const bootstrap = replica.config.bootstrap.map((peer) => {
      const [endpoint] = world.named(peer.host).config.endpoints
      return { ...peer, port: endpoint!.port }
    })
    replica.config = { ...replica.config, bootstrap }
  }),
  on(/^(n\d) finds an empty disk$/, (_, replica) => {
    replica.wipe(replica.config, replica.formatted)
  }),
  on(/^(n\d) loses its log$/, (_, replica) => replica.wipe(replica.config, unvoiced)),
  {
    pattern: /^new disk for (n\d)(, which joins by itself)?$/,
    run: (world, name, joins) => {
      const replica = world.named(name!)
      const { bootstrap, self } = replica.config
      const config = { ...configOf(self.id, 1), bootstrap, isJoining: joins !== undefined }
      replica.wipe(config, unvoiced)
    },
  },

  {
    pattern: /^(n\d) appends (.+)$/,
    run: (world, name, values) => {
      const isDone = world.named(name!).append(...values!.split(' '))
      if (!isDone) throw new Error(`${name} does not lead`)
    },
  },
  {
    pattern: /^(n\d) writes a snapshot(?: of all but (\d+))?( and trims its log)?$/,
    run: (world, name, behind, cuts) => {
      const isDone = world.named(name!).takeSnapshot(cuts !== undefined, Number(behind ?? 0))
      if (!isDone) throw new Error(`${name} has nothing new for a snapshot`)
    },
  },
  event(/^(n\d) resigns$/, 'resign'),
  event(/^(n\d) stops$/, 'stop'),
  {
    pattern: /^(n\d) stalled for (\d+) ms$/,
    run: (world, name, ms) => world.named(name!).handle({ kind: 'stalled', forMs: Number(ms) }),
  },
  event(/^(n\d) finalizes kraft.version 1$/, 'finalizeVoters'),
  {
    pattern: /^ask (n\d) to (add|remove) (the old )?(n\d)(, answered at once)?$/,
    run: (world, name, verb, old, other, atOnce) => {
      const { endpoints, self } = world.named(other!).config
      const voter = old === undefined ? self : configOf(self.id).self
      const terms = { timeoutMs: 5000, ackWhenCommitted: atOnce === undefined }
      const request: RaftRequest =
        verb === 'add'
          ? { api: 'AddRaftVoter', voter, endpoints, ...terms }
          : { api: 'RemoveRaftVoter', voter }
      world.ask(world.named(name!), request)
    },
  },

  {
    // This scenario command makes the named replica the KRaft leader. The other followers' fetch timeouts expire
    // too, but they do not become candidates.
    pattern: /^(n\d) is elected(, and cut off at once)?$/,
    run: (world, name, cut) => {
      const replica = world.named(name!)
      for (const other of world.replicas) {
        const { role } = other.state
        if (other === replica || !other.isRunning || role.name !== 'follower') continue
        if (world.cutOff.has(other.name)) continue
        world.passTime(other, role.fetchDeadlineMs)
        world.flight.drop(other.name)
      }
      for (let wait = 0; wait < 5 && replica.state.role.name !== 'leader'; wait++) {
        const { role } = replica.state
        const deadlineMs = 'electionDeadlineMs' in role ? role.electionDeadlineMs : undefined
        world.passTime(replica, deadlineMs ?? (role.name === 'follower' ? role.fetchDeadlineMs : 0))
        world.deliverAll(() => cut !== undefined && replica.state.role.name === 'leader')
      }
      if (cut !== undefined) {
        world.cutOff.add(replica.name)
        world.flight.drop(replica.name)
      }
      world.lines.length = 0
      printStates(world)
    },
  },
  { pattern: /^state$/, run: (world) => printStates(world) },
]

export function printStates(world: StoryWorld): void {
  for (const replica of world.replicas) world.say(replica.name, textOfState(replica))
}

/** Formats a replica's state, as in `leader in epoch 2; log [1] leader n1, a [2] leader n2; high watermark 3`. */
function textOfState({ isRunning, log, state }: MemoryReplica): string {
  if (!isRunning) return 'is down'
  const { epoch, highWatermark, leaderId, role, voters } = state
  const parts: string[] = []
  let last = -1
  for (const { epoch: its, value, voters: set } of log.entries) {
    const text = set === undefined ? value : `voters(${textOfVoters(set)})`
    parts.push(its === last ? `, ${text}` : `${last < 0 ? '' : ' '}[${its}] ${text}`)
    last = its
  }
  const follows = role.name === 'follower' ? ` of n${leaderId}` : ''
  const committed = highWatermark < 0 ? '' : `; high watermark ${highWatermark}`
  const { kraftVersion } = latestVoters(voters)
  const voting = kraftVersion === 0 ? '' : `; voters ${textOfVoters(latestVoters(voters).voters)}`
  const written = parts.length === 0 ? 'nothing' : parts.join('')
  return `${role.name}${follows} in epoch ${epoch}; log ${written}${committed}${voting}`
}
