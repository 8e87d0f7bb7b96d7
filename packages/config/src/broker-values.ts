import { assert } from '@samsa/base'
import type { ConfigType, ConfigValue } from '@samsa/base/settings'
import { findBrokerKey, listenerBaseName } from './keys/key-tables.ts'
import { brokerValue, type ConfigLayers, valuesOf } from './layers/config-layers.ts'
import { configSource } from './layers/config-source.ts'

const numbers: readonly ConfigType[] = ['int', 'short', 'long', 'double']

/** Effective values of broker configs, parsed on first use and cached until they change. */
export class BrokerValues {
  #layers: ConfigLayers
  readonly #read = new Map<string, ConfigValue | null>()

  constructor(layers: ConfigLayers) {
    this.#layers = layers
  }

  get layers(): ConfigLayers {
    return this.#layers
  }

  /** Switches to new static and dynamic config values. `changed` must include every key whose value differs. */
  replace(layers: ConfigLayers, changed: ReadonlySet<string>): void {
    this.#layers = layers
    for (const name of this.#read.keys()) {
      // A listener-prefixed key inherits from the unprefixed key, so drop its cached value if either has changed.
      const base = listenerBaseName(name) ?? name
      if (changed.has(name) || changed.has(base)) this.#read.delete(name)
    }
  }

  number(name: string): number {
    const value = this.#value(name)
    if (value === null || Number.isNaN(value.number)) this.#assertIsOf(name, numbers, value)
    return value.number
  }

  text(name: string): string {
    return this.#value(name)?.text ?? ''
  }

  optionalText(name: string): string | null {
    return this.#value(name)?.text ?? null
  }

  flag(name: string): boolean {
    const value = this.#value(name)
    if (value === null || !value.flag) this.#assertIsOf(name, ['boolean'], value)
    return value.flag
  }

  list(name: string): readonly string[] {
    const value = this.#value(name)
    if (value === null) return []
    if (value.list.length === 0) this.#assertIsOf(name, ['list'], value)
    return value.list
  }

  isSet(name: string): boolean {
    assert(findBrokerKey(name) !== undefined, `${name} is not a known broker config`)
    return valuesOf(this.#layers, name).some(({ source }) => source !== configSource.default)
  }

  #value(name: string): ConfigValue | null {
    const known = this.#read.get(name)
    if (known !== undefined) return known
    assert(findBrokerKey(name) !== undefined, `${name} is not a known broker config`)
    const value = brokerValue(this.#layers, name)
    this.#read.set(name, value)
    return value
  }

  #assertIsOf(
    name: string,
    types: readonly ConfigType[],
    value: ConfigValue | null,
  ): asserts value is ConfigValue {
    assert(value !== null, `broker config ${name} has no value`)
    const type = findBrokerKey(name)?.type
    assert(
      type !== undefined && types.includes(type),
      `broker config ${name} has type ${type}, not ${types[0]}`,
    )
  }
}
