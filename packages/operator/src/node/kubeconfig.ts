import { dirname, resolve } from 'node:path'
import { parseDocument } from 'yaml'
import type { Fields } from '../kube/objects.ts'
import { SettingsError } from '../runtime/settings-error.ts'
import { readSettingFile } from './read-setting-file.ts'

/** A cluster, user or context of a kubeconfig. */
export class KubeconfigEntry {
  readonly fields: Fields
  /** Describes the kubeconfig entry in messages, such as `the user "me" of FILE`. */
  readonly title: string
  readonly #file: string

  constructor(fields: Fields, title: string, file: string) {
    this.fields = fields
    this.title = `${title} of ${file}`
    this.#file = file
  }

  text(key: string): string | undefined {
    const value = this.fields[key]
    return typeof value === 'string' && value !== '' ? value : undefined
  }

  /** Resolves a path relative to the kubeconfig file that contains it. */
  resolve(path: string): string {
    return resolve(dirname(this.#file), path)
  }

  async file(key: string): Promise<string | undefined> {
    const path = this.text(key)
    return path && readSettingFile(this.resolve(path), `the ${key} of ${this.title}`)
  }

  /** Reads a kubeconfig value that is either inline and base64-encoded (`KEY-data`) or in a file (`KEY`). */
  async pem(key: string): Promise<string | undefined> {
    const data = this.text(`${key}-data`)
    return data === undefined ? this.file(key) : Buffer.from(data, 'base64').toString()
  }
}

export interface Kubeconfig {
  readonly currentContext: string | undefined
  /** Looks up an entry by name. Throws `SettingsError` if it does not exist. */
  entry(sort: 'cluster' | 'user' | 'context', name: string): KubeconfigEntry
}

/** Reads and merges kubeconfig files. As in kubectl, the first file that defines a name wins. */
export async function readKubeconfig(paths: readonly string[]): Promise<Kubeconfig> {
  const files = await Promise.all(paths.map(async (path) => ({ path, top: await parsed(path) })))
  return {
    currentContext: files
      .map(({ top }) => top['current-context'])
      .find((name): name is string => typeof name === 'string' && name !== ''),
    entry(sort, name) {
      for (const { path, top } of files) {
        const found = listOf(top[`${sort}s`])
          .map(fieldsOf)
          .find((item) => item['name'] === name)
        if (found) return new KubeconfigEntry(fieldsOf(found[sort]), `the ${sort} "${name}"`, path)
      }
      throw new SettingsError(`${sort} "${name}" was not found in ${paths.join(' or ')}.`)
    },
  }
}

async function parsed(path: string): Promise<Fields> {
  const document = parseDocument(await readSettingFile(path, 'the kubeconfig'))
  const [error] = document.errors
  if (error === undefined) return fieldsOf(document.toJS())
  // Omit the parser's message: it quotes the line, which may contain a private key.
  throw new SettingsError(`${path} has invalid YAML at line ${error.linePos?.[0].line ?? 1}.`)
}

export function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {}
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : []
}
