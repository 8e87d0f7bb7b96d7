import type { ClientOptionsByKind } from '@samsa/client/properties'
import type { Properties } from './config.ts'
import type { ConnectorContext } from './plugins.ts'

/** What the worker gives to built-in connectors on top of the public context. It is not part of `samsa/connect`. */
export interface BuiltInContext {
  /** Options for clients of the worker's cluster, with the connector's overrides. */
  kafkaOptions(): Promise<ClientOptionsByKind>
  /** Options for clients of any cluster, from the Java clients' properties. Nothing of the worker's is inherited. */
  readClientOptions(
    properties: Partial<Readonly<Record<keyof ClientOptionsByKind, Properties>>>,
  ): Promise<ClientOptionsByKind>
  /**
   * Shows a task's own metrics on the worker's `/metrics`. `collect` is called every few seconds until the task ends
   * or this method is called again. Outside a task, it does nothing.
   */
  publishMetrics(collect: () => PluginMetrics): void
}

/** A table with one row for each set of label values, and one column for each metric. */
export interface PluginMetrics {
  readonly labels: readonly string[]
  /** The same for all tasks of a plug-in. Other plug-ins must use other names. */
  readonly families: readonly {
    readonly name: string
    readonly type: 'counter' | 'gauge'
    readonly help: string
  }[]
  readonly rows: readonly {
    readonly labels: readonly string[]
    /** In the order of `families`. Undefined omits the sample. */
    readonly values: readonly (number | undefined)[]
  }[]
}

/** Returns the worker's additions to the context of `check`, `plan`, `read` or `start`. */
export function builtInContextOf(context: ConnectorContext<unknown>): BuiltInContext {
  const { builtIn } = context as { readonly builtIn?: BuiltInContext }
  if (builtIn !== undefined) return builtIn
  throw new Error('This connector needs Kafka, so it can run only in a worker.')
}
