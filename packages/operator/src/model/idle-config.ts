import type { Warn } from './plan.ts'

const OF_TRANSACTIONS = /^(transaction(al)?|add\.partitions\.to\.txn)\./

/**
 * Warns about `spec.kafka.config` keys that have no effect. Does not suggest removing them, because a later version
 * may use them.
 */
export function warnOfUnusedKeys(keys: readonly string[], warn: Warn): void {
  const waiting = keys.filter((key) => OF_TRANSACTIONS.test(key))
  if (waiting.length > 0) {
    warn({
      reason: 'NoTransactions',
      message:
        'Samsa does not support transactions yet, so clients that need them fail. These keys of ' +
        `spec.kafka.config can stay but currently have no effect: ${waiting.join(', ')}.`,
    })
  }
  const others = keys.filter((key) => !OF_TRANSACTIONS.test(key))
  if (others.length === 0) return
  warn({
    reason: 'IgnoredConfiguration',
    message: `These keys of spec.kafka.config have no effect in this version of Samsa: ${others.join(', ')}.`,
  })
}
