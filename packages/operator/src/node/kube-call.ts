import type { Kind } from '../kube/kinds.ts'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import { rootOf } from './kube-discovery.ts'
import type { KubeRequest } from './kube-transport.ts'

/** A Kubernetes API request, before the API version for its resource kind has been discovered. */
export interface KubeCall {
  readonly method: KubeRequest['method']
  readonly kind: Kind
  readonly namespace: string | undefined
  /** The object's name; absent for a request on the whole collection. */
  readonly name?: string
  readonly subresource?: 'status'
  readonly query?: Readonly<Record<string, string | undefined>>
  readonly body?: { readonly type: string; readonly of: (apiVersion: string) => unknown }
}

export function requestOf(call: KubeCall, apiVersion: string): KubeRequest {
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

/** Describes a request's target for messages, such as `Pod kafka/one` or `pods in kafka`. */
export function subjectOf({ kind, namespace, name }: KubeCall): string {
  const isWithin = kind.isNamespaced && namespace !== undefined
  if (name === undefined) return isWithin ? `${kind.plural} in ${namespace}` : kind.plural
  return `${kind.name} ${isWithin ? `${namespace}/` : ''}${name}`
}

/**
 * Escapes a URL path segment. Rejects the empty string, `.` and `..`, which would address another path even if
 * escaped.
 */
function escaped(segment: string): string {
  if (!['', '.', '..'].includes(segment)) return encodeURIComponent(segment)
  throw new KubeError(httpStatus.invalid, `"${segment}" is not a valid Kubernetes name.`)
}

/**
 * Serializes a request body as JSON, with some Unicode characters escaped. The API server parses a server-side
 * apply as YAML, which would reject or alter those characters.
 */
function jsonText(value: unknown): string {
  return JSON.stringify(value).replace(
    /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
