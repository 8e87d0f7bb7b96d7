import { httpStatus, KubeError } from '../kube/kube-error.ts'
import type { KubeObject } from '../kube/objects.ts'
import type { Answer } from './kube-transport.ts'

const QUOTED_CHARACTERS_MAX = 200

/** Kubernetes' `Status`: why it refuses. */
export interface Refusal {
  readonly code?: number
  readonly message?: string
  readonly details?: { readonly name?: string }
}

/** Throws `KubeError` where the answer is a refusal, with the server's message. `what` is as `list pods`. */
export function bodyOf(answer: Answer, what: string): unknown {
  ensureSuccess(answer, what)
  return jsonOf(answer.text, what)
}

export function ensureSuccess({ status, text }: Answer, what: string): void {
  if (status >= 200 && status < 300) return
  const reason = refusalOf(text).message ?? text.trim().slice(0, QUOTED_CHARACTERS_MAX)
  throw new KubeError(status, `cannot ${what} (${status}): ${reason}`)
}

export function jsonOf(text: string, what: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // The parser's message would quote the text, which may be of a Secret.
    throw new KubeError(httpStatus.none, `cannot ${what}: the answer is not JSON.`)
  }
}

/** A 404 for an object names it; one for a whole resource, or a version of it, names nothing. */
export function isResourceUnknown({ status, text }: Answer): boolean {
  return status === httpStatus.notFound && !refusalOf(text).details?.name
}

export function withoutManagedFields<Of extends KubeObject>(object: Of): Of {
  const { managedFields: _, ...metadata } = object.metadata as Of['metadata'] & {
    managedFields?: unknown
  }
  return { ...object, metadata }
}

/** Empty for what a proxy has answered. */
function refusalOf(text: string): Refusal {
  try {
    return (JSON.parse(text) as Refusal | null) ?? {}
  } catch {
    return {}
  }
}
