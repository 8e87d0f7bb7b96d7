/**
 * The only way to the schema registry. The console calls it with its own credentials, so with a login it first applies
 * the rule of Samsa's registry to the user: a subject needs Describe on its topic, or Read on the schemas topic.
 */
import { isObject } from '@samsa/base'
import { DEFAULT_CONTEXT, followAlias, qualify, topicOfSubject } from '@samsa/serde/subject-name'
import { ignoreStatuses } from '@samsa/service/connect-api'
import type { OperationContext } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { encodeName, sendToService } from './service-http.ts'

/** A revoked ACL applies after at most this long. */
export const PERMISSION_MS_MAX = 2000
const TOPICS_PER_REQUEST_MAX = 1000
const TOPIC_LENGTH_MAX = 4096

/** Returns the response's JSON. A request with a body is a POST. */
async function sendToRegistry(
  context: OperationContext,
  path: string,
  body?: object,
): Promise<unknown> {
  const request = { method: body ? 'POST' : 'GET', path, body: JSON.stringify(body) } as const
  return (await sendToService(context, 'registry', request)).json
}

/** Returns the subjects that the user may see. */
export async function listSubjects(context: OperationContext): Promise<readonly string[]> {
  const subjects = await sendToRegistry(context, '/subjects')
  return filterSubjects(context, subjects as string[])
}

/** Calls a route of one subject, at `/ROOT/SUBJECT` and then `rest`. A body is only checked, never stored. */
export type SubjectRequest = (
  root: 'subjects' | 'config' | 'compatibility/subjects',
  rest: string,
  body?: object,
) => Promise<unknown>

/** Rejects unless the user may see the subject, whether or not it exists, and also the subject that it is an alias of. */
export async function openSubject(
  context: OperationContext,
  name: string,
): Promise<SubjectRequest> {
  const subject = qualify(name, DEFAULT_CONTEXT)
  const send: SubjectRequest = (root, rest, body) =>
    sendToRegistry(
      context,
      `/${root}/${encodeName(subject)}${rest}`,
      root === 'compatibility/subjects' ? body : undefined,
    )
  if (await seesAllSubjects(context)) return send
  const requireVisible = async (each: string): Promise<void> => {
    if ((await filterSubjects(context, [each])).length > 0) return
    const topic =
      each === subject
        ? `topic ${topicOfSubject(subject)}`
        : 'the topic of the subject that it is an alias of'
    throw new ProblemError(
      'forbidden',
      `Not authorized to see subject ${subject}. That needs Describe on ${topic}.`,
    )
  }
  await requireVisible(subject)
  const config = await send('config', '').catch(ignoreStatuses(404))
  const target = followAlias(subject, isObject(config) ? config['alias'] : undefined)
  if (target !== subject) await requireVisible(target)
  return async (...request) => {
    const response = await send(...request)
    // The alias may have changed since, and another registry may resolve names in further ways.
    const found = isObject(response) ? response['subject'] : undefined
    if (typeof found === 'string' && found !== target) await requireVisible(found)
    return response
  }
}

/** Needs Write on the schemas topic, or on the topics of the subject and of the subject that it is an alias of. */
export async function registerInSubject(
  context: OperationContext,
  name: string,
  body: object,
): Promise<{ readonly id: number; readonly version?: number }> {
  const subject = qualify(name, DEFAULT_CONTEXT)
  const segment = encodeName(subject)
  if (context.user !== undefined) {
    const config = await sendToRegistry(context, `/config/${segment}`).catch(ignoreStatuses(404))
    const target = followAlias(subject, isObject(config) ? config['alias'] : undefined)
    const topics = [subject, target].map(topicOfSubject)
    const { schemasTopic } = context.config
    const operations = await context.kafka.admin.describeTopicOperations([
      ...new Set([schemasTopic, ...topics]),
    ])
    const isDenied = (topic: string): boolean => !operations.get(topic)?.has('write')
    if (isDenied(schemasTopic) && topics.some(isDenied))
      throw new ProblemError(
        'forbidden',
        `Not authorized to register a schema in ${subject}. That needs Write on topic ${topics.find(isDenied)}.`,
      )
  }
  const registered = await sendToRegistry(context, `/subjects/${segment}/versions`, body)
  // Older registries return only the ID. The schema is registered even if this look-up fails.
  const found = await sendToRegistry(context, `/subjects/${segment}`, body).catch(() => registered)
  return found as { id: number; version?: number }
}

/**
 * Rejects unless the user may see a subject of the schema with this ID or GUID. Call it before a record is decoded:
 * a user can write any ID into a record, and would otherwise learn the field names of every schema.
 */
export function requireSchemaAccess(
  context: OperationContext,
  id: number | string,
  subject: string,
): Promise<void> {
  return context.kafka.cached(`schema access ${id} ${subject}`, PERMISSION_MS_MAX, async () => {
    if (await seesAllSubjects(context)) return
    if ((await listVisibleSubjects(context, id, subject)).length > 0) return
    throw new ProblemError(
      'forbidden',
      `Schema ${id} does not exist, or you may not describe the topic of any of its subjects.`,
    )
  })
}

/** Returns the subjects of a schema that the user may see. */
export async function listVisibleSubjects(
  context: OperationContext,
  id: number | string,
  subject: string,
): Promise<readonly string[]> {
  return filterSubjects(context, await listSubjectsOf(context, id, subject))
}

async function listSubjectsOf(
  context: OperationContext,
  id: number | string,
  subject: string,
): Promise<string[]> {
  const get = async <Item>(path: string): Promise<Item[]> =>
    ((await sendToRegistry(context, path).catch(ignoreStatuses(404))) ?? []) as Item[]
  if (typeof id === 'number') {
    const path = `/schemas/ids/${id}/subjects?deleted=true`
    if (subject === '') return get(path)
    const found = await sendToRegistry(
      context,
      `${path}&subject=${encodeURIComponent(subject)}`,
    ).catch(ignoreStatuses(404))
    // Some registries reject a subject that lacks the ID. The record is then decoded without the subject too.
    return (found as string[] | undefined) ?? get(path)
  }
  const owners = await get<{ id: number; context: string }>(`/schemas/guids/${encodeName(id)}/ids`)
  const lists = owners.map((owner) => {
    const scope = encodeURIComponent(`:${owner.context}:`)
    return get<string>(`/schemas/ids/${owner.id}/subjects?deleted=true&subject=${scope}`)
  })
  return (await Promise.all(lists)).flat()
}

async function seesAllSubjects({ config, kafka, user }: OperationContext): Promise<boolean> {
  if (user === undefined) return true
  const topic = config.schemasTopic
  const operations = await kafka.cached('schemas topic operations', PERMISSION_MS_MAX, () =>
    kafka.admin.describeTopicOperations([topic]),
  )
  return operations.get(topic)!.has('read')
}

async function filterSubjects(
  context: OperationContext,
  subjects: readonly string[],
): Promise<readonly string[]> {
  if (await seesAllSubjects(context)) return subjects
  const topics = [...new Set(subjects.map(topicOfSubject))].filter(
    ({ length }) => length > 0 && length <= TOPIC_LENGTH_MAX,
  )
  const allowed = new Set<string>()
  for (let at = 0; at < topics.length; at += TOPICS_PER_REQUEST_MAX) {
    const part = topics.slice(at, at + TOPICS_PER_REQUEST_MAX)
    for (const [topic, operations] of await context.kafka.admin.describeTopicOperations(part))
      if (operations.has('describe')) allowed.add(topic)
  }
  return subjects.filter((subject) => allowed.has(topicOfSubject(subject)))
}
