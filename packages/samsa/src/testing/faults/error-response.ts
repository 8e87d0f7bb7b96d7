import type { Api } from '@samsa/protocol'

type Struct = Readonly<Record<string, unknown>>

/** Fetch errors that concern the session rather than a partition. */
const sessionErrors = /^(FETCH_SESSION|INVALID_FETCH_SESSION)/

/** Names of the fields that identify an item, such as a topic or partition, in requests and responses. */
const identities =
  /^(name|key|index|partition|partitionIndex|topic|topicId|groupId|groupInstanceId|memberId|transactionalId|producerId|resourceType|resourceName)$/

/** Maps a response field to the request fields that hold the same value under another name. */
const synonyms: Readonly<Record<string, readonly string[]>> = {
  partitionIndex: ['partition'],
  index: ['partition'],
}

/**
 * Names of the response fields that identify an item, such as a topic or group. If a request lists its items as
 * plain values, each value is copied into one of these fields.
 */
const names: readonly string[] = [
  'name',
  'groupId',
  'key',
  'topic',
  'transactionalId',
  'partitionIndex',
]

/**
 * Builds a response that fails the whole request with one error. Depending on the API, the error is set at the top
 * level or on each requested item, such as a topic.
 */
export function buildErrorResponse(
  api: Api<unknown, unknown>,
  version: number,
  request: unknown,
  error: { readonly name: string; readonly code: number },
): unknown {
  const isInPartitions = api.name === 'Fetch' && !sessionErrors.test(error.name)
  // Build the error response as for Fetch v6, so that the error is per partition. From v7 on it would be top-level,
  // which clients treat as a fetch session error.
  const template = api.errorResponse(error.code, isInPartitions ? Math.min(version, 6) : version)
  return withItems(template as Struct, request)
}

/**
 * Expands a response template, which has one placeholder item (such as a topic or partition), to one item per
 * requested item. Nested lists are expanded the same way.
 */
function withItems(template: Struct, requested: unknown): Struct {
  const list = Object.entries(template).find(
    (entry): entry is [string, readonly Struct[]] => Array.isArray(entry[1]) && entry[1].length > 0,
  )
  const items = itemsOf(requested)
  if (list === undefined) return template
  const [field, [item]] = list
  return {
    ...template,
    [field]: (items ?? []).map((one) => withItems(withIdentity(item!, one), one)),
  }
}

/**
 * Finds the items (such as topics) that a request lists. Takes the first array of structures or, if there is none,
 * the first array of plain values.
 */
function itemsOf(requested: unknown): readonly unknown[] | undefined {
  if (typeof requested !== 'object' || requested === null) return undefined
  const lists = Object.values(requested).filter((value): value is unknown[] => Array.isArray(value))
  const filled = lists.filter(({ length }) => length > 0)
  return filled.find(([first]) => typeof first === 'object') ?? filled[0]
}

/** Copies identifying fields, such as the topic name or partition index, from a request item to a response item. */
function withIdentity(item: Struct, requested: unknown): Struct {
  if (typeof requested !== 'object' || requested === null) {
    const name = names.find((field) => field in item)
    return name === undefined ? item : { ...item, [name]: requested }
  }
  const fields = Object.keys(item).filter((field) => identities.test(field))
  const copied = fields.flatMap((field): [string, unknown][] => {
    const source = [field, ...(synonyms[field] ?? [])].find((one) => one in requested)
    const value = source && (requested as Struct)[source]
    return value === undefined || typeof value === 'object' ? [] : [[field, value]]
  })
  return { ...item, ...Object.fromEntries(copied) }
}
