import type { TopicPartition } from '@samsa/base'
import type { TransactionVerifier, VerifiedTransaction } from '@samsa/replica'

/** A transaction coordinator that responds only when the test calls `respond`. */
export class HeldVerifier implements TransactionVerifier {
  isEnabled = true
  readonly held: { transaction: VerifiedTransaction; onResult(errorCode: number): void }[] = []

  verify(
    transaction: VerifiedTransaction,
    _partition: TopicPartition,
    onResult: (errorCode: number) => void,
  ): void {
    this.held.push({ transaction, onResult })
  }

  /** Responds to the oldest pending transaction verification request. */
  respond(errorCode: number): void {
    const oldest = this.held.shift()
    if (oldest === undefined) throw new Error('no verification is pending')
    oldest.onResult(errorCode)
  }
}
