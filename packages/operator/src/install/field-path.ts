export type FieldPath = readonly (string | number)[]

/** Formats a field path, such as `spec.kafka.listeners[0].port`. */
export function pathText(path: FieldPath): string {
  const steps = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
  return steps.join('').slice(1)
}
