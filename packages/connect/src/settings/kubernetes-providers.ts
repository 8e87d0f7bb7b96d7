import { Buffer } from 'node:buffer'
import {
  addressText,
  escapeUnprintable,
  type FetchHttps,
  type HttpsResponse,
  splitList,
} from '@samsa/base'
import { type SecretSources, SecurityConfigError } from '@samsa/security'

type Kind = 'Secret' | 'ConfigMap'
type Data = Readonly<Record<string, string>>

const kinds: ReadonlyMap<string, Kind> = new Map([
  ['io.strimzi.kafka.KubernetesSecretConfigProvider', 'Secret'],
  ['io.strimzi.kafka.KubernetesConfigMapConfigProvider', 'ConfigMap'],
])

const ACCOUNT_DIRECTORY = '/var/run/secrets/kubernetes.io/serviceaccount'
const PLACEHOLDER = /^\$\{([^{}:]*):([^{}]*)\}$/
/** Matches `[NAMESPACE/]NAME:KEY` of a Secret or ConfigMap. The names go into a URL, so only valid ones match. */
const REFERENCE = /^(?:([a-z\d][a-z\d-]*)\/)?([a-z\d][a-z\d.-]*):([\w.-]*\*?[\w.-]*)$/
const REFERENCE_LENGTH_MAX = 600
const REQUEST_MS_MAX = 10_000
/** Kubernetes limits an object's data to 1 MiB, which encoding and metadata enlarge. */
const RESPONSE_BYTES_MAX = 8 * 1024 * 1024

/**
 * Strimzi's config providers for Secrets and ConfigMaps, which read them as the pod's ServiceAccount. An instance
 * reads each object once, so that a user name and a password come from the same version of it.
 */
export class KubernetesProviders {
  readonly #declared: ReadonlyMap<string, string>
  readonly #sources: SecretSources
  readonly #fetchHttps: FetchHttps | undefined
  readonly #objects = new Map<string, Data>()

  /** `declared` holds the worker's `config.providers*` settings, which name and configure the usable providers. */
  constructor(
    declared: ReadonlyMap<string, string>,
    sources: SecretSources,
    fetchHttps: FetchHttps | undefined,
  ) {
    this.#declared = declared
    this.#sources = sources
    this.#fetchHttps = fetchHttps
  }

  /** Resolves a Secret or ConfigMap placeholder, or rejects with `SecurityConfigError`. Undefined for other text. */
  async resolve(key: string, text: string): Promise<string | undefined> {
    const [, alias = '', reference = ''] = PLACEHOLDER.exec(text) ?? []
    const kind = kinds.get(this.#declared.get(`config.providers.${alias}.class`)?.trim() ?? '')
    if (kind === undefined || !splitList(this.#declared.get('config.providers')).includes(alias))
      return undefined
    try {
      return await this.#read(alias, kind, reference)
    } catch (error) {
      throw new SecurityConfigError(
        escapeUnprintable(key),
        escapeUnprintable(`cannot resolve ${text}: ${(error as Error).message}`),
      )
    }
  }

  async #read(alias: string, kind: Kind, reference: string): Promise<string> {
    const match = reference.length > REFERENCE_LENGTH_MAX ? null : REFERENCE.exec(reference)
    if (match === null) throw new Error(`write \${${alias}:NAMESPACE/NAME:KEY}`)
    const [, namespace = this.#readAccountFile('namespace').trim(), name, pattern = ''] = match
    const path = `/api/v1/namespaces/${namespace}/${kind.toLowerCase()}s/${name}`
    const subject = `${kind} ${name} in namespace ${namespace}`
    const data = this.#objects.get(path) ?? parseData(await this.#get(path), subject)
    this.#objects.set(path, data)
    const values = Object.keys(data)
      .filter((each) => matches(pattern, each))
      .toSorted()
      .map((each) =>
        kind === 'Secret' ? Buffer.from(data[each]!, 'base64').toString() : data[each]!,
      )
    if (values.length === 0) throw new Error(`${subject} has no key ${pattern}`)
    return values.join(this.#declared.get(`config.providers.${alias}.param.separator`) ?? '\n')
  }

  #get(path: string): Promise<HttpsResponse> {
    const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = '443' } =
      this.#sources.environment
    if (!host || this.#fetchHttps === undefined)
      throw new Error('the worker does not run in a Kubernetes pod')
    return this.#fetchHttps({
      url: `https://${addressText({ host, port: Number(port) })}${path}`,
      proxy: 'none',
      // The kubelet replaces the token before it expires, so it is read for each request.
      headers: {
        authorization: `Bearer ${this.#readAccountFile('token').trim()}`,
        accept: 'application/json',
      },
      tls: {
        identity: undefined,
        trusted:
          this.#readAccountFile('ca.crt').match(/-----BEGIN [^-]+-----[^-]+-----END [^-]+-----/g) ??
          [],
        versions: ['TLSv1.2', 'TLSv1.3'],
        cipherSuites: [],
        clientAuth: 'none',
        checksHostName: true,
      },
      timeMsMax: REQUEST_MS_MAX,
      responseBytesMax: RESPONSE_BYTES_MAX,
    })
  }

  #readAccountFile(name: string): string {
    try {
      return Buffer.from(this.#sources.readFile(`${ACCOUNT_DIRECTORY}/${name}`)).toString()
    } catch (error) {
      throw new Error(
        `cannot read ${ACCOUNT_DIRECTORY}/${name}. Run the worker in a pod that mounts its ServiceAccount's token`,
        { cause: error },
      )
    }
  }
}

function parseData({ status, text }: HttpsResponse, subject: string): Data {
  if (status === 404) throw new Error(`${subject} does not exist`)
  if (status === 403) {
    throw new Error(
      `the worker's ServiceAccount may not read ${subject}. Bind it to a Role with the verb get`,
    )
  }
  if (status !== 200) throw new Error(`the Kubernetes API server returned ${status} for ${subject}`)
  try {
    return (JSON.parse(text) as { readonly data?: Data }).data ?? {}
  } catch {
    // The JSON parser's error is not passed on, because it would quote the response, which holds secrets.
    throw new Error(`the Kubernetes API server did not return JSON for ${subject}`)
  }
}

/** Whether a key of a Secret or ConfigMap matches a pattern with at most one `*` wildcard. */
function matches(pattern: string, key: string): boolean {
  const [start = '', end] = pattern.split('*')
  return end === undefined
    ? key === start
    : key.startsWith(start) && key.slice(start.length).endsWith(end)
}
