import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { DisasterWorld } from './disasters/disaster-world.ts'
import { surviveDisasters } from './disasters/survive-disasters.ts'
import { survive, worldOf } from './survive.ts'

/** What a run came to, as one process tells another. */
export interface Outcome {
  readonly seed: number
  /** What was broken; undefined where nothing was. */
  readonly failure: string | undefined
  readonly simulatedMs: number
  /** Everything that went through the doors: the same for each run of the seed. */
  readonly hash: string
  readonly seen: readonly (readonly [string, number])[]
}

/** What a run is asked for. */
export interface Order {
  readonly seed: number
  readonly nodes: number
  /** Partitions and voters move all the while. */
  readonly hasMoves?: boolean
  /** Nodes fail together and their disks are changed; `nodes` counts the brokers. */
  readonly hasDisasters?: boolean
}

export async function carryOut(
  { hasDisasters = false, hasMoves, nodes, seed }: Order,
  say?: (line: string) => void,
): Promise<Outcome> {
  const world = hasDisasters
    ? new DisasterWorld(seed, nodes, say)
    : worldOf(seed, { nodes, hasMoves, ...(say && { say }) })
  let failure: string | undefined
  try {
    if (world instanceof DisasterWorld) await surviveDisasters(world)
    else world.seen.set('records are kept', (await survive(world)).figures.keptRecords)
  } catch (error) {
    failure = (error as Error).message
  }
  const { nowMs: simulatedMs, trace } = world.simulation
  return { seed, failure, simulatedMs, hash: trace.hash, seen: [...world.seen] }
}

export function replayOf({ hasDisasters, hasMoves, nodes, seed }: Order): string {
  const kind = hasDisasters === true ? ' --disasters' : hasMoves === true ? ' --moves' : ''
  return `pnpm sim:cluster --nodes ${nodes} --seed ${seed}${kind} --trace`
}

/** Each run makes a world and throws it away, and errors that somebody handles by the thousand. */
const execArgv: readonly string[] = ['--max-semi-space-size=64', '--stack-trace-limit=0']

/** Runs seeds side by side in so many processes, and tells of each as it ends. */
export async function campaign(
  orders: readonly Order[],
  processes: number,
  onOutcome: (outcome: Outcome) => void,
): Promise<void> {
  const file = fileURLToPath(new URL('member.ts', import.meta.url))
  const left = orders.values()
  const work = async (): Promise<void> => {
    const member = fork(file, { execArgv: [...process.execArgv, ...execArgv] })
    for (const order of left) onOutcome(await ask(member, order))
    member.disconnect()
  }
  await Promise.all(Array.from({ length: Math.min(processes, orders.length) }, work))
}

async function ask(member: ChildProcess, order: Order): Promise<Outcome> {
  const gone = new AbortController()
  const { signal } = gone
  const exit = once(member, 'exit', { signal }).then(([code]) => {
    throw new Error(`a process ended with ${code} in seed ${order.seed}`)
  })
  member.send(order)
  try {
    const [outcome] = (await Promise.race([once(member, 'message', { signal }), exit])) as [Outcome]
    return outcome
  } finally {
    exit.catch(() => undefined)
    gone.abort()
  }
}
