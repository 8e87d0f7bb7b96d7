/**
 * Authorizes requests by the Kafka ACLs of the user who has logged in.
 *
 * The subjects `T-key` and `T-value` belong to the topic `T`, in every context. Any other subject belongs to the topic
 * of its own name, which need not exist. Read on the schemas topic allows reading everything, and Write allows
 * everything, because either gives that access to the records themselves.
 *
 * | request | needs |
 * | --- | --- |
 * | read a subject, its config or its mode; look up, check or reference a schema | Describe |
 * | read a schema by ID or GUID | Describe for one of its subjects |
 * | read a version that others reference | Describe for its subject or one of theirs |
 * | list subjects or schemas | nothing; the list has only subjects with Describe |
 * | register | Write |
 * | delete | Delete |
 * | change a subject's config or mode | AlterConfigs, also for the target of an alias |
 * | import; change a global or a context's config or mode; delete a context | Write on the schemas topic |
 * | read a global or a context's config or mode, or list contexts | a login |
 */
import type { Clock } from '@samsa/base'
import { type AclOperation, Admin, type ClusterOptions } from '@samsa/client'
import { BoundedCache } from '@samsa/serde'
import { topicOfSubject } from '@samsa/serde/subject-name'
import { credentialsRejected, isRejectedLogin, LoginError } from '@samsa/service/login'
import { RegistryError } from '../registry-error.ts'

export type SubjectOperation = 'describe' | 'write' | 'delete' | 'alterConfigs'

const CACHED_TOPICS_MAX = 20_000
const TOPICS_PER_REQUEST_MAX = 1000
/** Longer names are no subjects that can be registered, and may not fit into a request to Kafka. */
const NAME_LENGTH_MAX = 4096

type Operations = ReadonlySet<AclOperation>

export interface PermissionOptions {
  readonly admin: ClusterOptions
  readonly schemasTopic: string
  readonly recheckMs: number
}

/** What one login may do. Every method rejects if Kafka cannot say. */
export class Permissions {
  readonly #options: PermissionOptions
  readonly #clock: Clock
  readonly #admin: Admin
  #cache = new BoundedCache<string, Operations>(CACHED_TOPICS_MAX)
  #expiresAtMs = -Infinity

  constructor(options: PermissionOptions) {
    this.#options = options
    this.#clock = options.admin.clock
    this.#admin = new Admin(options.admin)
  }

  async allowsEverywhere(operation: SubjectOperation): Promise<boolean> {
    const global = await this.#operationsOnSchemasTopic()
    return global.has('write') || (operation === 'describe' && global.has('read'))
  }

  /** Returns the subjects on which the operation is allowed. */
  async filter(
    operation: SubjectOperation,
    subjects: readonly string[],
  ): Promise<ReadonlySet<string>> {
    if (await this.allowsEverywhere(operation)) return new Set(subjects)
    const topics = subjects
      .map(topicOfSubject)
      .filter(({ length }) => length > 0 && length <= NAME_LENGTH_MAX)
    const allowed = await this.#operationsOn(topics)
    return new Set(
      subjects.filter((subject) => allowed.get(topicOfSubject(subject))?.has(operation)),
    )
  }

  async require(operation: SubjectOperation, subjects: readonly string[]): Promise<void> {
    const allowed = await this.filter(operation, subjects)
    const denied = subjects.find((subject) => !allowed.has(subject))
    if (denied === undefined) return
    throw new RegistryError(
      'forbidden',
      `User is denied operation ${operation} on subject ${denied}. It needs an ACL for that operation on the topic ${topicOfSubject(denied)}.`,
    )
  }

  async requireAdmin(): Promise<void> {
    if ((await this.#operationsOnSchemasTopic()).has('write')) return
    throw new RegistryError(
      'forbidden',
      `User is denied this operation. It needs an ACL to write to the topic ${this.#options.schemasTopic}.`,
    )
  }

  async close(): Promise<void> {
    this.#admin.close()
  }

  async #operationsOnSchemasTopic(): Promise<Operations> {
    const { schemasTopic } = this.#options
    return (await this.#operationsOn([schemasTopic])).get(schemasTopic)!
  }

  async #operationsOn(
    topics: readonly string[],
  ): Promise<ReadonlyMap<string, Operations | undefined>> {
    if (this.#clock.monotonicMs() >= this.#expiresAtMs) {
      this.#cache = new BoundedCache(CACHED_TOPICS_MAX)
      this.#expiresAtMs = this.#clock.monotonicMs() + this.#options.recheckMs
    }
    const cache = this.#cache
    const found = new Map(topics.map((topic) => [topic, cache.get(topic)]))
    const missing = [...found.keys()].filter((topic) => found.get(topic) === undefined)
    for (let at = 0; at < missing.length; at += TOPICS_PER_REQUEST_MAX) {
      const described = await this.#admin
        .describeTopicOperations(missing.slice(at, at + TOPICS_PER_REQUEST_MAX))
        .catch((error: unknown) => {
          if (isRejectedLogin(error)) throw credentialsRejected()
          const message = 'The ACLs cannot be checked, because Kafka is unavailable. Retry later.'
          throw new LoginError('unavailable', message)
        })
      for (const [topic, operations] of described)
        found.set(topic, cache.set(topic, operations, 1 + topic.length / 256))
    }
    return found
  }
}
