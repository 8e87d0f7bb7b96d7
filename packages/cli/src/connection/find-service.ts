/**
 * Finds the schema registry or the Connect worker of a cluster. Both join a group there, whose members give their
 * addresses. A usual port is never tried blindly, because the server on it may belong to another cluster.
 */
import { escapeControls, messageOf, tryParseObject } from '@samsa/base'
import { sendHttp } from '@samsa/base/node'
import type { Admin, GroupDescription, GroupMember } from '@samsa/client'
import { withRemedy } from '../admin/failures.ts'
import { pollUntil } from '../admin/poll-until.ts'
import { CommandError } from '../frame/command-error.ts'
import { UsageError } from '../frame/usage-error.ts'
import type { ConnectionArgs } from './broker-options.ts'

const URL_KEY = 'schema.registry.url'
/** A service that has just started or whose group is rebalancing shows its address only after a moment. */
const JOIN_MS_MAX = 2000
const REQUEST_MS_MAX = 3000
const RESPONSE_BYTES_MAX = 65_536
const MEMBERS_TRIED_MAX = 3

type Identity = Readonly<Record<string, unknown>>

/** The URL of `--schema-registry` or of its environment variable. */
export interface GivenRegistry {
  readonly url: string
  readonly isFromFlag: boolean
}

interface Cluster {
  readonly id: string | null
  readonly bootstrapHost: string
}

interface Service {
  readonly title: string
  readonly protocolType: string
  /** The protocol type of another vendor's service, whose address the group does not show. */
  readonly otherProtocolType?: string
  /** The page on which the service says which cluster it belongs to. */
  readonly identityPath: string
  /** Returns the URLs at which a member may be reachable; none if it has no HTTP API. */
  listUrls(member: GroupMember, cluster: Cluster): readonly (string | undefined)[]
  isOwn(identity: Identity, cluster: Cluster, group: GroupDescription): boolean
}

const services: Readonly<Record<'registry' | 'connect', Service>> = {
  registry: {
    title: 'schema registry',
    protocolType: 'samsa-registry',
    otherProtocolType: 'sr',
    identityPath: '/v1/metadata/id',
    listUrls({ clientId }, { bootstrapHost }) {
      const [, host, port] = /@([^@]+):(\d+)$/.exec(clientId) ?? []
      // A container's own name is unknown outside its network, where its port is published beside the broker's.
      return [host, bootstrapHost].map((each) => port && `http://${each}:${port}`)
    },
    // Containers often share a default cluster ID, but a member ID is unique.
    isOwn: (identity, cluster, { members }) =>
      identity['id'] === cluster.id &&
      members.some(({ memberId }) => memberId === identity['samsaMemberId']),
  },
  connect: {
    title: 'Kafka Connect worker',
    protocolType: 'connect',
    identityPath: '/',
    listUrls: ({ metadata }) => [readWorkerUrl(metadata)],
    isOwn: (identity, cluster) => identity['kafka_cluster_id'] === cluster.id,
  },
}

/** A worker's group metadata starts with a version of two bytes, and its URL after a length of two bytes. */
function readWorkerUrl(metadata: Uint8Array | undefined): string | undefined {
  const bytes = Buffer.from(metadata ?? [])
  return bytes.length < 4 ? undefined : bytes.toString('utf8', 4, 4 + bytes.readUint16BE(2))
}

/**
 * Returns the properties for a registry client: with the URL of `--schema-registry`, else that of `--command-config`,
 * else that of the cluster's own registry. Rejects with `UsageError` or `CommandError`.
 */
export async function readRegistryConnection(
  given: ConnectionArgs & { readonly 'schema-registry': GivenRegistry | undefined },
): Promise<ReadonlyMap<string, string>> {
  const { 'schema-registry': registry, 'command-config': path } = given
  const { readRegistryProperties } = await import('./command-config.ts')
  const properties = new Map(path === undefined ? [] : await readRegistryProperties(path))
  // The file's login and cluster belong to the file's registry, and a variable is easily left over from another one.
  if (
    registry?.isFromFlag === false &&
    (properties.get(URL_KEY) ?? registry.url) !== registry.url
  ) {
    throw new UsageError(
      `SAMSA_SCHEMA_REGISTRY_URL differs from ${URL_KEY} in ${path}. Unset the variable, or choose with --schema-registry URL.`,
    )
  }
  if (registry !== undefined) properties.set(URL_KEY, registry.url)
  if (properties.has(URL_KEY)) return properties
  // Any client that may join the group can choose the URL that is found, so that URL gets no credentials.
  const harmless = [...properties].filter(([key]) => !/(^|\.)(basic|bearer)\.auth\./.test(key))
  return new Map(harmless).set(
    URL_KEY,
    await findServiceUrl('registry', given, '--schema-registry'),
  )
}

/** `option` is the flag with which the user can give the URL instead. Rejects with `CommandError`. */
export async function findServiceUrl(
  name: keyof typeof services,
  given: ConnectionArgs,
  option: string,
): Promise<string> {
  const [client, { buildClusterOptions, connect }] = await Promise.all([
    import('@samsa/client'),
    import('./connect.ts'),
  ])
  const options = await buildClusterOptions(given)
  const admin = new client.Admin(options)
  try {
    await connect(admin, given, options)
    const { host } = options.bootstrap[0]!
    const { clusterId: id } = await admin.describeCluster()
    const cluster = { id, bootstrapHost: host.includes(':') ? `[${host}]` : host }
    let found: string | undefined
    await pollUntil(Math.min(JOIN_MS_MAX, given.timeout), async () => {
      const { url, problem } = await search(admin, name, cluster, `${option} URL`)
      found = url
      return problem && escapeControls(problem)
    })
    return found!
  } catch (error) {
    throw withRemedy(error)
  } finally {
    admin.close()
  }
}

/** Returns a URL, or a problem that may pass. */
async function search(
  admin: Admin,
  name: keyof typeof services,
  cluster: Cluster,
  option: string,
): Promise<{ readonly url?: string; readonly problem?: string }> {
  const service = services[name]
  const described = await describeGroupsOf(admin, service)
  const running = described
    .filter(({ protocolType }) => protocolType === service.protocolType)
    .map((group) => ({ group, urls: listUrls(service, group, cluster) }))
    .filter(({ urls }) => urls.length > 0)
  const others = described.filter(
    ({ protocolType, members }) => protocolType === service.otherProtocolType && members.length > 0,
  )
  if (running.length > 0 && running.length + others.length > 1) {
    const groups = [
      ...running.map(({ group, urls }) => `${group.groupId} (${urls[0]})`),
      ...others.map(({ groupId }) => groupId),
    ].join(', ')
    throw new CommandError(
      escapeControls(
        `the cluster has several groups with a ${service.title}: ${groups}. Choose one with ${option}.`,
      ),
    )
  }
  const [{ group, urls } = { urls: [] }] = running
  if (group === undefined) {
    return {
      problem: `found no ${service.title} in this cluster. Specify ${option}, or start one with "samsa dev --with ${name}".`,
    }
  }
  const reasons: string[] = []
  for (const url of urls) {
    try {
      if (service.isOwn(await fetchIdentity(url + service.identityPath), cluster, group))
        return { url }
      reasons.push(`${url} belongs to another cluster`)
    } catch (error) {
      reasons.push(`${url}: ${messageOf(error) || 'the connection failed'}`)
    }
  }
  return {
    problem: `cannot use the ${service.title} of group ${group.groupId} (${reasons.join('; ')}). Specify ${option}.`,
  }
}

async function describeGroupsOf(admin: Admin, service: Service): Promise<GroupDescription[]> {
  const listed = await admin.listGroups()
  const types = [service.protocolType, service.otherProtocolType]
  const ids = listed.flatMap((it) => (types.includes(it.protocolType) ? it.groupId : []))
  if (ids.length === 0) return []
  return [...(await admin.describeGroups(ids)).values()].flatMap((it) => (it.ok ? it.value : []))
}

/** Leaves out what is no HTTP URL, such as the name that a MirrorMaker worker gives in its place. */
function listUrls(service: Service, { members }: GroupDescription, cluster: Cluster): string[] {
  const origins = members
    .slice(-MEMBERS_TRIED_MAX)
    .flatMap((member) => service.listUrls(member, cluster))
    .map((text) => URL.parse(text ?? '')?.origin ?? '')
  return [...new Set(origins)].filter((origin) => /^https?:/.test(origin))
}

async function fetchIdentity(url: string): Promise<Identity> {
  const { status, text } = await sendHttp({
    url,
    headers: { accept: 'application/json' },
    tls: undefined,
    timeMsMax: REQUEST_MS_MAX,
    responseBytesMax: RESPONSE_BYTES_MAX,
  })
  if (status === 401) throw new Error('it requires a login')
  const identity = status === 200 ? tryParseObject(text) : undefined
  if (identity === undefined) throw new Error(`unexpected response with HTTP status ${status}`)
  return identity
}
