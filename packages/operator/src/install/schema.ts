import type { Kind } from '../kube/kinds.ts'
import type { Fields } from '../kube/objects.ts'

/** The part of OpenAPI that Strimzi's CRDs use. */
export interface Schema<Part = never> {
  readonly type?: 'object' | 'array' | 'string' | 'integer' | 'number' | 'boolean'
  readonly properties?: Readonly<Record<string, Schema | Part>>
  readonly additionalProperties?: Schema | Part
  readonly items?: Schema | Part
  readonly required?: readonly string[]
  readonly oneOf?: readonly { readonly required: readonly string[] }[]
  readonly enum?: readonly string[]
  readonly pattern?: string
  readonly minimum?: number
  readonly maximum?: number
  readonly minItems?: number
  readonly 'x-kubernetes-int-or-string'?: boolean
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean
}

/**
 * The CRD of one kind. All versions share one schema, so that no version drops fields written through
 * another.
 */
export interface CrdDefinition {
  readonly kind: Kind
  readonly names: Fields
  readonly versions: readonly string[]
  readonly subresources: Fields
  readonly columns: readonly Fields[]
  readonly schema: Schema
}
