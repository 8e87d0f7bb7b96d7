import type { Kind } from '../kube/kinds.ts'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import { rootOf } from './kube-discovery.ts'
import type { KubeRequest } from './kube-transport.ts'

/** A request about a kind, before its version is known. */
export interface Call {
  readonly method: KubeRequest['method']
  readonly kind: Kind
  readonly namespace: string | undefined
  /** Absent for the whole collection. */
  readonly name?: string
  readonly subresource?: 'status'
  readonly query?: Readonly<Record<string, string | undefined>>
  readonly body?: { readonly type: string; readonly of: (apiVersion: string) => unknown }
}

export function requestOf(call: Call, apiVersion: string): KubeRequest {
  const { method, kind, namespace, name, subresource, query = {}, body } = call
  const within = kind.isNamespaced && namespace !== undefined ? ['namespaces', namespace] : []
  const segments = [...within, kind.plural, name, subresource].filter((one) => one !== undefined)
  const given = Object.entries(query).filter((pair): pair is [string, string] => Boolean(pair[1]))
  const search = given.length === 0 ? '' : `?${new URLSearchParams(given).toString()}`
  return {
    method,
    path: `${rootOf(apiVersion)}/${segments.map(escaped).join('/')}${search}`,
    body: body && { type: body.type, text: jsonText(body.of(apiVersion)) },
  }
}

/** As `Pod kafka/one` or `pods in kafka`, for messages. */
export function subjectOf({ kind, namespace, name }: Call): string {
  const isWithin = kind.isNamespaced && namespace !== undefined
  if (name === undefined) return isWithin ? `${kind.plural} in ${namespace}` : kind.plural
  return `${kind.name} ${isWithin ? `${namespace}/` : ''}${name}`
}

/** No escape keeps these three from meaning another path: an empty name would be the whole collection. */
function escaped(segment: string): string {
  if (!['', '.', '..'].includes(segment)) return encodeURIComponent(segment)
  throw new KubeError(httpStatus.invalid, `"${segment}" is not a name in Kubernetes.`)
}

/** The server reads an apply as YAML, which refuses or folds these characters unless they are escaped. */
function jsonText(value: unknown): string {
  return JSON.stringify(value).replace(
    /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
