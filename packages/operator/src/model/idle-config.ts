import type { Warn } from './plan.ts'

const OF_TRANSACTIONS = /^(transaction(al)?|add\.partitions\.to\.txn)\./

/** `keys` of `spec.kafka.config` that no node uses. A later version may, so nobody is told to remove them. */
export function warnOfIdleKeys(keys: readonly string[], warn: Warn): void {
  const waiting = keys.filter((key) => OF_TRANSACTIONS.test(key))
  if (waiting.length > 0) {
    warn({
      reason: 'NoTransactions',
      message: `Samsa has no transactions yet, so clients that need them fail. These keys of spec.kafka.config can stay, and have no effect until then: ${waiting.join(', ')}.`,
    })
  }
  const others = keys.filter((key) => !OF_TRANSACTIONS.test(key))
  if (others.length === 0) return
  warn({
    reason: 'IgnoredConfiguration',
    message: `These keys of spec.kafka.config have no effect in this version of Samsa: ${others.join(', ')}.`,
  })
}
