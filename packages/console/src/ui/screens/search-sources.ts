import { access, call } from '../frame/api.ts'
import { pathTo } from '../frame/router.ts'
import type { Destination, SearchSource } from '../frame/screen.ts'

/** Listing queues blocks while a share coordinator is down, and must not hold back the other results. */
const QUEUES_WAIT_MS = 2000

/** A key often begins like the name of its topic, as `order-17` does in `orders`. */
async function suggestSearches(text: string, signal: AbortSignal): Promise<Destination[]> {
  const stem = /^[a-z]{3,}(?=[^a-z])/i.exec(text)?.[0]
  if (stem === undefined) return []
  const { rows } = await call(
    'topics.list',
    { search: stem, includesInternal: false, pageSize: 4 },
    signal,
  )
  return rows.map(({ name }) => ({
    label: `Search ${name} for “${text}”`,
    kind: 'Records',
    path: `${pathTo('topics', name)}?q=${encodeURIComponent(text)}`,
    isFallback: true,
  }))
}

const searchTopics: SearchSource = async (text, signal) => {
  const { rows } = await call(
    'topics.list',
    { search: text, includesInternal: text !== '', pageSize: 8 },
    signal,
  )
  if (rows.length === 0) return suggestSearches(text.trim(), signal)
  return rows.map(({ name }) => ({ label: name, kind: 'Topic', path: pathTo('topics', name) }))
}

const searchGroups: SearchSource = async (text, signal) => {
  const { rows } = await call('groups.list', { search: text, pageSize: 5 }, signal)
  return rows.map(({ groupId }) => ({
    label: groupId,
    kind: 'Group',
    path: pathTo('groups', groupId),
  }))
}

const searchQueues: SearchSource = async (text, signal) => {
  if (text === '') return []
  const { rows } = await call(
    'queues.list',
    { search: text, pageSize: 4 },
    AbortSignal.any([signal, AbortSignal.timeout(QUEUES_WAIT_MS)]),
  )
  return rows.map(({ topic, groupId }) => ({
    label: `${topic} (${groupId})`,
    kind: 'Queue',
    path: pathTo('queues', topic, groupId),
  }))
}

const searchSchemas: SearchSource = async (text, signal) => {
  if (text === '' || !access.value.services.includes('registry')) return []
  const { rows } = await call('schemas.list', { search: text, pageSize: 4 }, signal)
  return rows.map(({ subject }) => ({
    label: subject,
    kind: 'Schema',
    path: pathTo('schemas', subject),
  }))
}

const searchConnectors: SearchSource = async (text, signal) => {
  if (text === '' || !access.value.services.includes('connect')) return []
  const { rows } = await call('connectors.list', { search: text, pageSize: 4 }, signal)
  return rows.map(({ name }) => ({
    label: name,
    kind: 'Connector',
    path: pathTo('connectors', name),
  }))
}

/** What "Go to" finds besides the sidebar's entries. */
export const searchSources: readonly SearchSource[] = [
  searchTopics,
  searchQueues,
  searchGroups,
  searchSchemas,
  searchConnectors,
]
