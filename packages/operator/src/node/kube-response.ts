import { tryParseJson } from '@samsa/base'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import type { KubeObject } from '../kube/objects.ts'
import type { KubeResponse } from './kube-transport.ts'

const QUOTED_CHARACTERS_MAX = 200

/** The Kubernetes `Status` object in an error response. */
export interface KubeStatus {
  readonly code?: number
  readonly message?: string
  readonly details?: { readonly name?: string }
}

/**
 * Parses a response body. For an error status, throws `KubeError` with the server's message and the request's
 * description, such as `list pods`.
 */
export function bodyOf(response: KubeResponse, what: string): unknown {
  ensureSuccess(response, what)
  return jsonOf(response.text, what)
}

export function ensureSuccess({ status, text }: KubeResponse, what: string): void {
  if (status >= 200 && status < 300) return
  const reason = parseStatus(text).message ?? text.trim().slice(0, QUOTED_CHARACTERS_MAX)
  throw new KubeError(status, `cannot ${what} (${status}): ${reason}`)
}

export function jsonOf(text: string, what: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // Omit the parser's message: it quotes the text, which may contain a Secret.
    throw new KubeError(httpStatus.none, `cannot ${what}: the response is not valid JSON.`)
  }
}

/** Whether a 404 is about the resource type or its version. A 404 about one object includes the object's name. */
export function isResourceUnknown({ status, text }: KubeResponse): boolean {
  return status === httpStatus.notFound && !parseStatus(text).details?.name
}

export function withoutManagedFields<Of extends KubeObject>(object: Of): Of {
  const { managedFields: _, ...metadata } = object.metadata as Of['metadata'] & {
    managedFields?: unknown
  }
  return { ...object, metadata }
}

/**
 * Parses the `Status` in an error response. Returns an empty object if it is not JSON, as with a proxy's error
 * page.
 */
function parseStatus(text: string): KubeStatus {
  return (tryParseJson(text) as KubeStatus | null) ?? {}
}
