import { dirname, resolve } from 'node:path'
import { parseDocument } from 'yaml'
import type { Fields } from '../kube/objects.ts'
import { SettingsError } from '../runtime/settings-error.ts'
import { readSettingFile } from './read-setting-file.ts'

/** A cluster, user or context of a kubeconfig. */
export class KubeconfigEntry {
  readonly fields: Fields
  /** `the user "me" of FILE`, for messages. */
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

  /** Paths are relative to the file that names them. */
  resolve(path: string): string {
    return resolve(dirname(this.#file), path)
  }

  async file(key: string): Promise<string | undefined> {
    const path = this.text(key)
    return path && readSettingFile(this.resolve(path), `the ${key} of ${this.title}`)
  }

  /** What `KEY-data` holds in Base64, or else the file at `KEY`. */
  async pem(key: string): Promise<string | undefined> {
    const data = this.text(`${key}-data`)
    return data === undefined ? this.file(key) : Buffer.from(data, 'base64').toString()
  }
}

export interface Kubeconfig {
  readonly currentContext: string | undefined
  /** Throws `SettingsError` where there is none of that name. */
  entry(sort: 'cluster' | 'user' | 'context', name: string): KubeconfigEntry
}

/** Of several files the first that has a name counts, as for kubectl. */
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
      throw new SettingsError(`there is no ${sort} "${name}" in ${paths.join(' or ')}.`)
    },
  }
}

async function parsed(path: string): Promise<Fields> {
  const document = parseDocument(await readSettingFile(path, 'the kubeconfig'))
  const [error] = document.errors
  if (error === undefined) return fieldsOf(document.toJS())
  // The parser's own message quotes the line, which may hold a key.
  throw new SettingsError(`${path} is no valid YAML at line ${error.linePos?.[0].line ?? 1}.`)
}

export function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {}
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : []
}
