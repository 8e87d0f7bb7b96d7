import { failure, type Result, success } from '@samsa/base'
import type { KubeObject } from '../kube/objects.ts'
import { type SchemaViolation, validateSchema, withoutNulls } from './check-schema.ts'
import type { CrdDefinition, Schema } from './schema.ts'

const text: Schema = { type: 'string' }
const texts: Schema = { type: 'object', additionalProperties: text }
const anything: Schema = { 'x-kubernetes-preserve-unknown-fields': true }

/** The schema of `metadata`, which CRDs omit because the API server validates it. */
const metadata: Schema = {
  type: 'object',
  properties: {
    name: {
      type: 'string',
      pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$',
    },
    namespace: { type: 'string', pattern: '^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$' },
    labels: texts,
    annotations: texts,
    finalizers: { type: 'array', items: text },
    generateName: text,
    uid: text,
    resourceVersion: text,
    selfLink: text,
    creationTimestamp: text,
    deletionTimestamp: text,
    generation: { type: 'integer' },
    deletionGracePeriodSeconds: { type: 'integer' },
    ownerReferences: anything,
    managedFields: anything,
  },
}

/** Validates a manifest as the API server would. Returns the object that it would store, or the validation errors. */
export function checkManifest(
  { kind, versions, schema: own }: CrdDefinition,
  manifest: KubeObject,
): Result<KubeObject, readonly SchemaViolation[]> {
  const apiVersion: Schema = { type: 'string', enum: versions.map((one) => `${kind.group}/${one}`) }
  const schema = { ...own, properties: { ...own.properties, apiVersion, metadata } }
  const { status: _, ...content } = manifest
  const object = withoutNulls(schema, content) as KubeObject
  const faults = validateSchema(schema, object)
  return faults.length === 0 ? success(object) : failure(faults)
}
