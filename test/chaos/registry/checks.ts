import type { Consumer } from '@samsa/client'
import { eventually } from '../../support/eventually.ts'
import { WAIT_MS_MAX } from '../support/cluster-campaign.ts'
import { isUnavailable, type Registration, send } from './load.ts'

type Version = Pick<Registration, 'id' | 'schema' | 'subject' | 'version'> & {
  readonly deleted?: boolean
}

const nameOf = ({ subject, version }: Version): string => `version ${version} of ${subject}`

export function findReusedIds(versions: readonly Version[]): readonly string[] {
  return [...Map.groupBy(versions, ({ id }) => id)].flatMap(([id, uses]) => {
    const schemas = new Set(uses.map(({ schema }) => schema))
    return schemas.size > 1 ? [`ID ${id} names ${[...schemas].join(' and ')}`] : []
  })
}

/** Returns the versions in the topic's records. */
export async function readVersions(consumer: Consumer): Promise<readonly Version[]> {
  const records = (await Array.fromAsync(consumer.readToEnd())).flat()
  return records
    .flatMap(({ value }) => (value ? [JSON.parse(Buffer.from(value).toString()) as Version] : []))
    .filter(({ id }) => id !== undefined)
}

/** Compares an instance with every acknowledged registration and deletion. */
export async function checkInstance(
  url: string,
  registrations: readonly Registration[],
): Promise<readonly string[]> {
  const get = (path: string): Promise<unknown> => {
    const attempt = async (): Promise<unknown> => {
      const response = await send(url, `GET ${path}`)
      return isUnavailable(response) ? undefined : response.body
    }
    return eventually(`${url}${path} responds`, attempt, WAIT_MS_MAX)
  }
  // An unknown ID makes the instance read to the end of the topic, however long that takes.
  await get('/schemas/ids/2147483647')
  const listed = (await get('/schemas?deleted=true')) as readonly Version[]
  const versions = new Map(listed.map((version) => [nameOf(version), version]))
  const violations: string[] = []
  for (const expected of registrations) {
    const { id, schema, state, mayBeGone } = expected
    const found = versions.get(nameOf(expected))
    const foundState = found === undefined ? 'deleted' : found.deleted ? 'soft-deleted' : 'live'
    const isRightState =
      state === 'unknown' ? found !== undefined || mayBeGone : foundState === state
    if (!isRightState) violations.push(`${nameOf(expected)} is ${foundState}, but was ${state}`)
    if (found !== undefined && (found.id !== id || found.schema !== schema))
      violations.push(`${nameOf(expected)} was ID ${id}, but is ${JSON.stringify(found)}`)
    const read = (await get(`/schemas/ids/${id}`)) as Partial<Version>
    if (read.schema !== schema && !(mayBeGone && read.schema === undefined))
      violations.push(`ID ${id} was ${schema}, but is ${JSON.stringify(read)}`)
  }
  return violations.map((violation) => `${url}: ${violation}`)
}
