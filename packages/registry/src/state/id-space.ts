import type { JsonFields } from './records.ts'
import type { SchemaContent } from './schema-content.ts'

/** One version of a subject. */
export interface SchemaVersion {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly content: SchemaContent
  /** The record's value, with the members that Samsa does not know. */
  readonly stored: JsonFields
  isDeleted: boolean
}

/** A schema with an ID, and the versions that use it. */
export interface IdEntry {
  readonly id: number
  content: SchemaContent
  readonly versions: SchemaVersion[]
}

/** The schema IDs of one context. */
export class IdSpace {
  /** No ID up to this one may be assigned. */
  highestId = 0
  /** The digest of each permanently deleted schema whose ID has a record of its own. */
  readonly deletedIds: Map<number, string> = new Map()
  /** The resolved digest of each permanently deleted schema, by its GUID. */
  readonly deletedGuids: Map<string, string> = new Map()
  /** The permanently deleted schemas that would be forgotten after compaction. */
  readonly unrecorded: Map<number, SchemaContent> = new Map()
  /** The IDs that could name another schema after compaction, because the topic has records with two. */
  readonly contested: Set<number> = new Set()
  /** The schemas that a writer has recorded for contested IDs. They hold whatever else the topic has. */
  readonly pinned: Map<number, SchemaContent> = new Map()
  readonly #entries = new Map<number, IdEntry>()
  /** The entries by digest and by GUID. Built at the first such lookup, because it hashes every schema. */
  #byHash: Map<string, readonly IdEntry[]> | undefined

  get size(): number {
    return this.#entries.size
  }

  get(id: number): IdEntry | undefined {
    return this.#entries.get(id)
  }

  entries(): Iterable<IdEntry> {
    return this.#entries.values()
  }

  /** Returns the entries with this digest or GUID. Only an import gives one schema several IDs. */
  findByHash(hash: string): readonly IdEntry[] {
    if (this.#byHash === undefined) {
      this.#byHash = new Map()
      for (const entry of this.#entries.values()) this.#index(entry, true)
    }
    return this.#byHash.get(hash) ?? []
  }

  reserveUpTo(id: number): void {
    this.highestId = Math.max(this.highestId, id)
  }

  recordDeleted(id: number, digest: string): void {
    this.reserveUpTo(id)
    this.deletedIds.set(id, digest)
    this.unrecorded.delete(id)
    this.pinned.delete(id)
  }

  contest(id: number): void {
    if (!this.pinned.has(id)) this.contested.add(id)
  }

  pin(id: number, content: SchemaContent): void {
    this.reserveUpTo(id)
    this.pinned.set(id, content)
    this.contested.delete(id)
    const entry = this.#entries.get(id)
    if (entry === undefined || entry.content.equals(content)) return
    this.#index(entry, false)
    entry.content = content
    this.#index(entry, true)
  }

  add(version: SchemaVersion): void {
    const { id, content } = version
    const known = this.#entries.get(id)
    const earlier = known?.content ?? this.unrecorded.get(id) ?? content
    if (earlier !== content && !earlier.equals(content)) this.contest(id)
    if (known !== undefined) return void known.versions.push(version)
    const entry = { id, content: this.pinned.get(id) ?? content, versions: [version] }
    this.#entries.set(id, entry)
    this.unrecorded.delete(id)
    this.#index(entry, true)
  }

  remove(version: SchemaVersion): void {
    const entry = this.#entries.get(version.id)!
    entry.versions.splice(entry.versions.indexOf(version), 1)
    if (entry.versions.length > 0) return
    this.#entries.delete(entry.id)
    this.#index(entry, false)
    if (!this.deletedIds.has(entry.id)) this.unrecorded.set(entry.id, entry.content)
  }

  #index(entry: IdEntry, isPresent: boolean): void {
    if (this.#byHash === undefined) return
    for (const hash of [entry.content.digest, entry.content.guid]) {
      const entries = (this.#byHash.get(hash) ?? []).filter((other) => other !== entry)
      if (isPresent) entries.push(entry)
      if (entries.length === 0) this.#byHash.delete(hash)
      else this.#byHash.set(hash, entries)
    }
  }
}
