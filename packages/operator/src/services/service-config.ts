import { secretsMount } from '../component/component.ts'
import type { Fields, Labels } from '../kube/objects.ts'
import { fileIn } from '../model/config-providers.ts'
import { propertiesText, type Property } from '../model/properties.ts'
import { hasPlaceholder } from '../model/user-config.ts'
import { configText } from '../resources/config-text.ts'

const SECRET_KEY = /^[\w.-]*(jaas\.config|password|passphrase|secret|\.key|token|user\.info)$/

/** Collects a service's properties, which go into a ConfigMap, and the secret values, which must not. */
export class ServiceConfig {
  readonly #properties = new Map<string, string>()
  readonly #secretFiles = new Map<string, string>()
  readonly #filePrefix: string

  /** Configs whose secret files share one Secret need different prefixes for the files' names. */
  constructor(filePrefix: string = '') {
    this.#filePrefix = filePrefix
  }

  /** Does nothing if the value is undefined. */
  set(key: string, value: string | number | boolean | undefined): void {
    if (value !== undefined) this.#properties.set(key, String(value))
  }

  /** Sets properties that the user wrote. Those whose keys are named like secrets are treated as secrets. */
  setGiven(prefix: string, properties: Iterable<Property>): void {
    for (const [key, value] of properties) {
      // A placeholder must stay in the properties file, because placeholders are not resolved recursively.
      if (SECRET_KEY.test(key) && !hasPlaceholder(value)) this.setSecret(prefix + key, value)
      else this.set(prefix + key, value)
    }
  }

  /** Sets a property to a placeholder for a file with the value. */
  setSecret(key: string, value: string): void {
    this.addSecretFile(key, value)
    this.set(key, fileIn(secretsMount.mountPath, this.#filePrefix + key))
  }

  /** Replaces each property that starts with `prefix` by one copy for each of the new prefixes. */
  replacePrefix(prefix: string, prefixes: readonly string[]): void {
    const moved = [...this.#properties].filter(([key]) => key.startsWith(prefix))
    for (const [key] of moved) this.#properties.delete(key)
    for (const each of prefixes) {
      for (const [key, value] of moved) this.set(each + key.slice(prefix.length), value)
    }
  }

  /** Returns the file's path in the pod. */
  addSecretFile(name: string, content: string): string {
    this.#secretFiles.set(this.#filePrefix + name, content)
    return `${secretsMount.mountPath}/${this.#filePrefix}${name}`
  }

  get properties(): readonly Property[] {
    return [...this.#properties]
  }

  get text(): string {
    return propertiesText(this.#properties)
  }

  /** Undefined if there are none. */
  get secretFiles(): Labels | undefined {
    return this.#secretFiles.size === 0 ? undefined : Object.fromEntries(this.#secretFiles)
  }
}

/** Returns the allowed entries of a resource's `config` field, sorted so that their order cannot cause a restart. */
export function listProperties(
  config: Fields | undefined,
  isAllowed: (key: string) => boolean,
): Property[] {
  return Object.keys(config ?? {})
    .filter(isAllowed)
    .sort()
    .flatMap((key): Property[] => {
      const value = configText(config?.[key])
      return value === undefined ? [] : [[key, value]]
    })
}
