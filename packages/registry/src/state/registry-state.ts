/**
 * The registry's state, which only `replay` changes. The functions in `decide/` compute records from it.
 *
 * | record | effect |
 * | --- | --- |
 * | SCHEMA | adds or replaces a version, which may be soft-deleted; a tombstone deletes it permanently |
 * | CONFIG, MODE | sets or removes the setting of a subject, a context or the registry |
 * | CONTEXT | adds or removes a context |
 * | DELETE_SUBJECT | soft-deletes a subject's versions, all or up to a number; only other registries write it |
 * | CLEAR_SUBJECT | permanently deletes the soft-deleted versions; only other registries write it |
 * | NOOP | keeps IDs taken, pins an ID's schema or names a writer, if Samsa wrote it |
 * | any other | none |
 *
 * Invariants, for each context:
 *
 * 1. An ID never names two schemas. If another registry has written two, the first keeps the ID, and a writer
 *    pins it, so that compaction cannot change the order. A version is never overwritten, and cannot be deleted
 *    permanently while another one references it. If another registry has deleted it, its number is not used again.
 * 2. An ID is never reused. New IDs lie above `highestId`, which never falls, and which is the same after compaction:
 *    the tombstone of an ID's last version follows a record that keeps the ID taken. A writer adds the records that
 *    another registry has left out before it writes anything else (`decide/reserve-ids.ts`).
 * 3. A permanently deleted version never returns, because every spelling of its key gets a tombstone.
 * 4. Replay parses no schema, and never changes a stored text.
 */
import { Buffer } from 'node:buffer'
import { toBuffer, tryParseObject } from '@samsa/base'
import { RegistryError } from '../registry-error.ts'
import { readMetadata, readRuleSet } from './data-contract.ts'
import { IdSpace, type SchemaVersion } from './id-space.ts'
import {
  contextKey,
  type DeletedSchema,
  type JsonFields,
  schemaKey,
  type SchemasRecord,
  settingKey,
} from './records.ts'
import { digestOf, readReferences, SchemaContent } from './schema-content.ts'
import { contextOf, DEFAULT_CONTEXT, qualify } from './subject-name.ts'

/** IDs and versions are Java's `int`, and an ID takes four bytes in a record. */
export const ID_MAX: number = 2 ** 31 - 1

const isId = (value: unknown): value is number =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) <= ID_MAX

function parseBytes(bytes: Uint8Array): { text: string; fields: JsonFields | undefined } {
  const text = toBuffer(bytes).toString()
  return { text, fields: tryParseObject(text) }
}

/** A SCHEMA record whose value cannot be read. Its version and ID stay taken, so that nothing overwrites it. */
export interface UnreadVersion {
  readonly subject: string
  readonly version: number
  readonly id: unknown
}

export class RegistryState {
  /** The stored CONFIG and MODE values by scope: a subject, a context's prefix, or '' for the global ones. */
  readonly configs: Map<string, JsonFields> = new Map()
  readonly modes: Map<string, JsonFields> = new Map()
  /** The contexts that have a CONTEXT record. */
  readonly declaredContexts: Set<string> = new Set()
  /** The addresses that writers have committed. */
  readonly writers: Set<string> = new Set()
  /** By their keys. */
  readonly unreadVersions: Map<string, UnreadVersion> = new Map()
  /** The keys that have no value in the state, but may have one in the topic, which compaction would bring back. */
  readonly leftoverKeys: Set<string> = new Set()
  readonly #spaces = new Map([[DEFAULT_CONTEXT, new IdSpace()]])
  readonly #subjects = new Map<string, SchemaVersion[]>()
  /** The versions that reference a version, by that version's key. */
  readonly #referrers = new Map<string, Set<SchemaVersion>>()
  /** The other spellings of a key that have a value in the topic, as Latin-1 text of their bytes. */
  readonly #spellings = new Map<string, Set<string>>()
  #lastSeq = -1

  /** The IDs of every context that has ever had a schema. */
  get spaces(): ReadonlyMap<string, IdSpace> {
    return this.#spaces
  }

  /** Each subject's versions in ascending order, including the soft-deleted ones. */
  get subjects(): ReadonlyMap<string, readonly SchemaVersion[]> {
    return this.#subjects
  }

  versionsOf(subject: string, includesDeleted: boolean): readonly SchemaVersion[] {
    const versions = this.#subjects.get(subject) ?? []
    return includesDeleted ? versions : versions.filter(({ isDeleted }) => !isDeleted)
  }

  /** Returns a version even if it is soft-deleted. */
  versionOf(subject: string, number: number): SchemaVersion | undefined {
    const found = this.#subjects.get(subject)?.findLast(({ version }) => version <= number)
    return found?.version === number ? found : undefined
  }

  referrersOf({ subject, version }: SchemaVersion): readonly SchemaVersion[] {
    return [...(this.#referrers.get(schemaKey(subject, version)) ?? [])]
  }

  /** Whether a schema references this version number, which need not exist. */
  isReferenced(subject: string, version: number): boolean {
    const key = schemaKey(subject, version)
    if (this.#referrers.has(key)) return true
    // A pinned schema may have no version left.
    for (const [context, { pinned }] of this.#spaces) {
      for (const content of pinned.values())
        if (referencedKeysOf(context, content).includes(key)) return true
    }
    return false
  }

  /** Returns a digest that also covers the referenced schemas, since their version numbers can be used again. */
  deepDigestOf(context: string, { digest, fields }: SchemaContent): string {
    const ids = fields.references.map(
      ({ subject, version }) => this.versionOf(qualify(subject, context), version)?.id,
    )
    return ids.length === 0 ? digest : digestOf([digest, ...ids].join())
  }

  /** Returns a digest of the contents of a schema and of all that it references, whatever their IDs and contexts. */
  resolvedDigestOf(context: string, content: SchemaContent): string {
    if (content.fields.references.length === 0) return content.digest
    const digests = [content.digest]
    // The map grows while it is read.
    const contexts = new Map([[content, context]])
    for (const [{ fields }, own] of contexts) {
      for (const { subject, version } of fields.references) {
        const found = this.versionOf(qualify(subject, own), version)
        digests.push(found?.content.digest ?? '')
        if (found !== undefined) contexts.set(found.content, contextOf(found.subject))
      }
    }
    return digestOf(digests.join())
  }

  describeDeleted(context: string, content: SchemaContent): DeletedSchema {
    const resolvedDigest = this.resolvedDigestOf(context, content)
    return { digest: this.deepDigestOf(context, content), guid: content.guid, resolvedDigest }
  }

  /** Returns the records that remove a key, in every spelling that the topic has. */
  tombstonesOf(key: string): readonly SchemasRecord[] {
    const others = [...(this.#spellings.get(key) ?? [])].map((text) => Buffer.from(text, 'latin1'))
    return [...others, key].map((spelling) => ({ key: spelling, value: null }))
  }

  /** Applies a record. Returns what is wrong with it, if anything, for the log. Never throws. */
  replay(
    keyBytes: Uint8Array | null,
    valueBytes: Uint8Array | null,
    offset: number,
  ): string | undefined {
    const { text, fields: key } = parseBytes(keyBytes ?? new Uint8Array())
    if (key === undefined) return 'its key is not a JSON object'
    // Karapace deletes with an empty value.
    const value =
      valueBytes === null || valueBytes.length === 0 ? null : parseBytes(valueBytes).fields
    const { keytype, subject = null, version, context, seq } = key
    if (subject !== null && typeof subject !== 'string') return 'its subject is not a string'
    const scope = qualify(subject ?? '', DEFAULT_CONTEXT)
    if (value && this.#hasLostRace(seq, offset)) {
      if (keytype === 'SCHEMA' && isId(version)) this.#skipSchema(scope, version, keyBytes!, value)
      return undefined
    }
    const accept = (usualKey: string): JsonFields | null => {
      if (text !== usualKey) this.#trackSpelling(usualKey, keyBytes!, value !== null)
      const isLeftOver = value === null && (text !== usualKey || this.#spellings.has(usualKey))
      this.leftoverKeys[isLeftOver ? 'add' : 'delete'](usualKey)
      if (value === undefined) throw new RegistryError('store', 'its value is not a JSON object')
      return value
    }
    try {
      switch (keytype) {
        case 'SCHEMA': {
          if (!isId(version)) return 'its key has no version'
          const usualKey = schemaKey(scope, version)
          const problem = this.#replaySchema(scope, version, accept(usualKey))
          this.unreadVersions.delete(usualKey)
          return problem
        }
        case 'CONFIG':
        case 'MODE': {
          const settings = keytype === 'CONFIG' ? this.configs : this.modes
          const fields = accept(settingKey(keytype, scope))
          return void (fields === null ? settings.delete(scope) : settings.set(scope, fields))
        }
        case 'CONTEXT':
          if (typeof context !== 'string') return 'its key has no context'
          return this.#replayContext(context, accept(contextKey(context)) !== null)
        default:
          return value ? this.#replayCommand(keytype, scope, value) : undefined
      }
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      if (keytype === 'SCHEMA' && isId(version))
        this.#addUnread({ subject: scope, version, id: value?.['id'] })
      return error.message
    }
  }

  /**
   * Redpanda puts the offset that it expects into the key, as `seq`, and ignores a write that has landed elsewhere. A
   * copy of the topic has other offsets, so such a write is recognized by a `seq` that an earlier one has reached.
   */
  #hasLostRace(seq: unknown, offset: number): boolean {
    if (typeof seq !== 'number') return false
    if (seq !== offset && seq <= this.#lastSeq) return true
    this.#lastSeq = seq
    return false
  }

  #skipSchema(subject: string, version: number, keyBytes: Uint8Array, { id }: JsonFields): void {
    const usualKey = schemaKey(subject, version)
    this.#trackSpelling(usualKey, keyBytes, true)
    if (this.versionOf(subject, version) === undefined && !this.unreadVersions.has(usualKey))
      this.leftoverKeys.add(usualKey)
    if (!isId(id)) return
    const space = this.#spaceOf(contextOf(subject))
    space.reserveUpTo(id)
    // The write is no longer recognized as lost once compaction has removed the one that won.
    space.contest(id)
  }

  #addUnread(unread: UnreadVersion): void {
    const { subject, version } = unread
    this.unreadVersions.set(schemaKey(subject, version), unread)
    // Compaction will remove the readable record, and its ID must stay taken.
    const replaced = this.versionOf(subject, version)
    if (replaced !== undefined) this.#spaceOf(contextOf(subject)).contest(replaced.id)
  }

  #spaceOf(context: string): IdSpace {
    const space = this.#spaces.get(context) ?? new IdSpace()
    this.#spaces.set(context, space)
    return space
  }

  #trackSpelling(usualKey: string, bytes: Uint8Array, hasValue: boolean): void {
    const spellings = this.#spellings.get(usualKey) ?? new Set()
    spellings[hasValue ? 'add' : 'delete'](Buffer.from(bytes).toString('latin1'))
    if (spellings.size === 0) this.#spellings.delete(usualKey)
    else this.#spellings.set(usualKey, spellings)
  }

  #replayContext(context: string, exists: boolean): undefined {
    this.#spaceOf(context)
    this.declaredContexts[exists ? 'add' : 'delete'](context)
  }

  #replayCommand(keytype: unknown, scope: string, value: JsonFields): undefined {
    const { highestId, deletedId, digest, guid, resolvedDigest, pinnedId, writer } = value
    // Redpanda gives no version.
    const version = value['version'] ?? ID_MAX
    if (keytype === 'DELETE_SUBJECT' && isId(version)) {
      for (const each of this.versionsOf(scope, true)) each.isDeleted ||= each.version <= version
    } else if (keytype === 'CLEAR_SUBJECT') {
      const inScope = [...this.#subjects]
        .filter(([subject]) => scope === subject || scope === qualify('', contextOf(subject)))
        .flatMap(([, versions]) => versions)
      for (const each of inScope.filter(({ isDeleted }) => isDeleted)) {
        this.#remove(each)
        this.leftoverKeys.add(schemaKey(each.subject, each.version))
      }
    } else if (keytype === 'NOOP' && isId(highestId)) {
      this.#spaceOf(contextOf(scope)).reserveUpTo(highestId)
    } else if (keytype === 'NOOP' && isId(deletedId) && typeof digest === 'string') {
      const space = this.#spaceOf(contextOf(scope))
      space.recordDeleted(deletedId, digest)
      if (typeof guid === 'string' && typeof resolvedDigest === 'string')
        space.deletedGuids.set(guid, resolvedDigest)
    } else if (keytype === 'NOOP' && isId(pinnedId)) {
      this.#spaceOf(contextOf(scope)).pin(pinnedId, readStoredContent(value))
    } else if (keytype === 'NOOP' && typeof writer === 'string') {
      this.writers.add(writer)
    }
  }

  #replaySchema(subject: string, version: number, stored: JsonFields | null): string | undefined {
    const previous = this.versionOf(subject, version)
    if (stored === null) {
      if (previous !== undefined) this.#remove(previous)
      return undefined
    }
    const { id } = stored
    if (!isId(id)) throw new RegistryError('store', 'its value has no ID')
    const space = this.#spaceOf(contextOf(subject))
    space.reserveUpTo(id)
    const read = readStoredContent(stored)
    const known = space.get(id)?.content ?? space.pinned.get(id)
    const content = known !== undefined && known.equals(read) ? known : read
    this.#add({ subject, version, id, content, stored, isDeleted: stored['deleted'] === true })
    // The previous record goes last, so that the ID is never without a version and keeps its first schema.
    if (previous !== undefined) this.#remove(previous)
    if (known === undefined || content === known) return undefined
    return `it gives the ID ${id} to a second schema, in version ${version} of ${subject}. Lookups by ID return the first`
  }

  #add(added: SchemaVersion): void {
    const versions = this.#subjects.get(added.subject)
    // An array that grows from empty reserves room for many more versions than most subjects have.
    if (versions === undefined) this.#subjects.set(added.subject, [added])
    else
      versions.splice(
        versions.findLastIndex(({ version }) => version <= added.version) + 1,
        0,
        added,
      )
    this.#spaceOf(contextOf(added.subject)).add(added)
    for (const key of referencedKeysOf(contextOf(added.subject), added.content)) {
      this.#referrers.set(key, (this.#referrers.get(key) ?? new Set()).add(added))
    }
  }

  #remove(removed: SchemaVersion): void {
    const versions = this.#subjects.get(removed.subject)!
    versions.splice(versions.indexOf(removed), 1)
    if (versions.length === 0) this.#subjects.delete(removed.subject)
    this.#spaceOf(contextOf(removed.subject)).remove(removed)
    for (const key of referencedKeysOf(contextOf(removed.subject), removed.content)) {
      const referrers = this.#referrers.get(key)
      referrers?.delete(removed)
      if (referrers?.size === 0) this.#referrers.delete(key)
    }
  }
}

function referencedKeysOf(context: string, content: SchemaContent): readonly string[] {
  return content.fields.references.map((reference) =>
    schemaKey(qualify(reference.subject, context), reference.version),
  )
}

/** Reads the schema in a SCHEMA record's value. Throws `RegistryError`. */
function readStoredContent(stored: JsonFields): SchemaContent {
  const { schema, schemaType, guid } = stored
  if (typeof schema !== 'string') throw new RegistryError('store', 'its value has no schema')
  const fields = {
    schemaType: typeof schemaType === 'string' ? schemaType : 'AVRO',
    references: readReferences(stored['references']),
    metadata: readMetadata(stored['metadata'], 'metadata'),
    ruleSet: readRuleSet(stored['ruleSet'], 'ruleSet'),
    schema,
  }
  return new SchemaContent(fields, typeof guid === 'string' ? guid : undefined)
}
