import type { AppendRules, BatchBuffer, BatchValidator } from '../../src/index.ts'

/** Checks and accepts one batch of a request, as a node without network threads does. Returns false if `begin` must decide. */
export function checkAndAccept(
  validator: BatchValidator,
  request: BatchBuffer,
  [start, end]: readonly [number, number],
  rules: AppendRules,
  nowMs: number,
): boolean {
  const checks = validator.check(request, { starts: [start], ends: [end] })
  return validator.acceptChecked(request, start, end, checks, rules, nowMs) !== undefined
}
