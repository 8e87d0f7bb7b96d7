/** The state of a connector's config while it is written. */
import { useState } from 'preact/hooks'
import type { ConfigField, Connector, NewConfig, Plugin } from '../../../api/connectors/types.ts'
import { call } from '../../frame/api.ts'

export type Config = NewConfig['config']
export type Draft = ReturnType<typeof useDraft>
/** The keys that the user has changed; null for a removed one. The others are never sent, so their secrets stay. */
export type Changes = ReadonlyMap<string, string | null>

/** The worker's description of the keys, and the config to which its errors apply. */
interface Validation {
  readonly fields: readonly ConfigField[]
  readonly config?: Config
}

export const CLASS = 'connector.class'
/** Stands for a stored secret, which the browser never gets. The server rejects it as a new value. */
export const KEPT_SECRET = '[hidden]'
/** The keys that select a converter, a transform or a predicate, each of which has keys of its own. */
export const SELECTOR: RegExp =
  /^(?:(?:key|value|header)\.converter|(?:transforms|predicates)(?:\.[^.]+\.type)?)$/

export const formatConfig = (config: Config): string =>
  Object.keys(config).length === 0 ? '' : JSON.stringify(config, null, 2)

export function toConfig({ config }: Pick<Connector, 'config'>): Config {
  return Object.fromEntries(config.map(({ key, value }) => [key, value ?? KEPT_SECRET]))
}

/** A text without the name does not remove it, because the worker would add it again. */
export function listChanges(stored: Config, edited: Config): Changes {
  const changes = new Map<string, string | null>(
    Object.entries(edited).filter(([key, value]) => stored[key] !== value),
  )
  for (const key of Object.keys(stored))
    if (!Object.hasOwn(edited, key) && key !== 'name') changes.set(key, null)
  return changes
}

/**
 * The config is edited either in the form, or as `text`. It stays out of the URL, because it has secrets. `stored` is
 * the config of an existing connector.
 */
export function useDraft(plugins: readonly Plugin[], stored?: Config) {
  const [config, setConfig] = useState<Config>(stored ?? {})
  const [text, setText] = useState<string>()
  const [validation, setValidation] = useState<Validation>({ fields: [] })
  const read = async (): Promise<Config> =>
    text === undefined ? config : (await call('connectors.parse', { configText: text })).config
  /**
   * Only the names of plug-ins are sent, so that the worker does not yet connect to what the config names. By default
   * those are the stored selectors, which the worker has accepted. It may fail on others.
   */
  const describe = async (next: Config, selected: Config = stored ?? {}): Promise<void> => {
    const plugin = next[CLASS]
    // Older Apache workers do not describe a sink without topics.
    const isSource = plugins.some(({ className, type }) => className === plugin && type !== 'sink')
    const selectors = Object.entries(selected).filter(
      ([key, value]) => SELECTOR.test(key) && next[key] === value,
    )
    const probe = {
      ...Object.fromEntries(selectors),
      [CLASS]: plugin ?? '',
      ...(!isSource && { topics: 'topic' }),
    }
    setValidation(plugin ? await call('connectors.validate', { config: probe }) : { fields: [] })
  }
  return {
    stored,
    config,
    text,
    validation,
    read,
    setConfig,
    editText: (next: string): void => {
      setText(next)
      setValidation({ fields: [] })
    },
    describe,
    showForm: async (next: Config): Promise<void> => {
      await describe(next)
      setConfig(next)
      setText(undefined)
    },
    /** Resolves with the config if it is valid. */
    validate: async (): Promise<Config | undefined> => {
      const next = await read()
      const { fields } = await call('connectors.validate', { config: next })
      setValidation((last) => {
        // A worker that cannot resolve a placeholder describes only that key.
        const kept = last.fields.map((field) => ({ ...field, errors: [] }))
        return { config: next, fields: fields.length > 1 ? fields : [...kept, ...fields] }
      })
      return fields.every(({ errors }) => errors.length === 0) ? next : undefined
    },
  }
}
