import { podKind } from '../../src/kube/kinds.ts'
import type { Pod } from '../../src/kube/objects.ts'
import { label, managedSelector } from '../../src/resources/labels.ts'
import { endStateOf, stableNameOf } from './end-state.ts'
import { CLUSTER, isInOrder, readKafka, type Stage } from './stage.ts'
import { FIRST_POOL, type Story } from './stories.ts'

export interface End {
  readonly objects: Record<string, unknown>
  /** Restart counts by pod name. Pods that were not restarted are omitted. */
  readonly restarts: Record<string, number>
}

/** Runs test scenarios one after another in one test environment. */
export class Player {
  readonly stage: Stage
  readonly #played = new Set<Story>()

  constructor(stage: Stage) {
    this.stage = stage
  }

  /** Runs a test scenario's prerequisite scenarios, unless they have already run, so that a test can run alone. */
  async prepare({ after }: Story): Promise<void> {
    if (after === undefined || this.#played.has(after)) return
    await this.prepare(after)
    await this.play(after)
  }

  async play(story: Story): Promise<End> {
    const { stage } = this
    this.#played.add(story)
    const restarts = await restartsDuring(stage, async () => {
      await story.begin(stage)
      await awaitOrder(stage, story.name, () => story.isOver(stage))
    })
    return { objects: await endStateOf(stage), restarts }
  }
}

/**
 * Waits until the cluster is ready and the given predicate is true. On timeout, the error includes the status
 * conditions of the `Kafka`.
 */
export async function awaitOrder(
  stage: Stage,
  what: string,
  holds: () => Promise<boolean>,
): Promise<void> {
  try {
    await stage.until(what, async () => (await isInOrder(stage)) && holds())
  } catch (cause) {
    const conditions = JSON.stringify((await readKafka(stage))?.status?.conditions)
    throw new Error(`${String(cause)}; the conditions: ${conditions}`, { cause })
  }
}

/** Runs an action and counts how often each pod was replaced in the meantime. */
export async function restartsDuring(
  { api, namespace }: Stage,
  act: () => Promise<unknown>,
): Promise<End['restarts']> {
  const scope = { namespace, labels: `${managedSelector},${label.cluster}=${CLUSTER}` }
  const { items, resourceVersion } = await api.list(podKind, scope)
  const seen = new Map(items.map((pod): [string, Pod] => [pod.metadata.uid!, pod]))
  const acting = act()
  const acted = Promise.allSettled([acting])
  let version = resourceVersion
  // Restart the watch until the action finishes, because the API server ends each watch after two to four minutes.
  for (let isOver = false; !isOver;) {
    const watch = api.watch(podKind, scope, version, (event) => {
      version =
        event.type === 'BOOKMARK' ? event.resourceVersion : event.object.metadata.resourceVersion!
      if (event.type === 'ADDED') seen.set(event.object.metadata.uid!, event.object)
    })
    isOver = await Promise.race([acted.then(() => true), watch.ended.then(() => false)])
    watch.close()
  }
  await acting
  const lives = [...Map.groupBy(seen.values(), stableNameOf)]
  return Object.fromEntries(
    lives.filter(([, pods]) => pods.length > 1).map(([name, pods]) => [name, pods.length - 1]),
  )
}

/** Returns the node restarts that a test scenario expects. */
export function expectedRestarts({
  restarts,
  otherRestarts,
}: Pick<Story, 'restarts' | 'otherRestarts'>): End['restarts'] {
  const pods = restarts === 0 ? [] : [0, 1, 2].map((id) => `${CLUSTER}-${FIRST_POOL}-${id}`)
  return { ...Object.fromEntries(pods.map((pod) => [pod, restarts])), ...otherRestarts }
}

export function withoutEntityOperator(restarts: End['restarts']): End['restarts'] {
  return Object.fromEntries(
    Object.entries(restarts).filter(([pod]) => !pod.endsWith('-entity-operator')),
  )
}
