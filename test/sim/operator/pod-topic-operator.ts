import type { Admin, ConfigChange } from '@samsa/client'
import {
  CLUSTER,
  interceptedApi,
  type MemoryApi,
  type OperatorContext,
  podKind,
  startTopicOperator,
} from '@samsa/operator/test-support'

const RESYNC_MS = 10_000

/** Runs the real Topic Operator while the Entity Operator has a pod. */
export class PodTopicOperator {
  mode: 'off' | 'unidirectional' | 'bidirectional' = 'off'
  /** The config changes that the Topic Operator has sent. */
  readonly configChanges: ConfigChange[] = []
  readonly #context: OperatorContext
  readonly #api: MemoryApi
  readonly #connect: () => Admin
  #running: { readonly uid: string; readonly kill: () => void } | undefined

  constructor(context: OperatorContext, api: MemoryApi, connect: () => Admin) {
    this.#context = context
    this.#api = api
    this.#connect = connect
  }

  step(): void {
    if (this.mode === 'off') return
    const [pod] = this.#api.all(podKind, { labels: 'strimzi.io/component-type=entity-operator' })
    const { uid, namespace = '' } = pod?.metadata ?? {}
    if (uid === this.#running?.uid) return
    this.#running?.kill()
    this.#running = undefined
    if (uid === undefined) return
    const api = interceptedApi(this.#context.api, () => {
      if (this.#running?.uid !== uid) throw new Error('the Topic Operator has been killed')
    })
    const admin = this.#connect()
    const alterConfigs: Admin['alterConfigs'] = (changes, options) => {
      this.configChanges.push(...changes)
      return admin.alterConfigs(changes, options)
    }
    const kill = (): void => {
      void controller.stop()
      admin.close()
    }
    this.#running = { uid, kill }
    const controller = startTopicOperator(
      { ...this.#context, api },
      {
        namespace,
        labels: `strimzi.io/cluster=${CLUSTER}`,
        admin: new Proxy(admin, {
          get: (_, method): unknown =>
            method === 'alterConfigs' ? alterConfigs : Reflect.get(admin, method),
        }),
        resyncMs: RESYNC_MS,
        usesFinalizers: true,
        alterableConfigs: 'all',
        changesReplicas: true,
        importLabels: this.mode === 'bidirectional' ? { 'strimzi.io/cluster': CLUSTER } : undefined,
      },
    )
  }
}
