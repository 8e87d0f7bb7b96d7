/** Kafka's default `transaction.max.timeout.ms`. */
const TRANSACTION_MS_MAX = 900_000
/** If a record's timestamp is this far ahead of the client's clock, it is not used to judge a transaction's age. */
const CLOCK_SKEW_MS_MAX = 3_600_000

/** Whether an open transaction's last record is too recent for the transaction to count as hanging. */
export function isRecent(
  { lastTimestamp }: { readonly lastTimestamp: number },
  nowMs: number,
  ageMsMax: number = TRANSACTION_MS_MAX,
): boolean {
  const ageMs = nowMs - lastTimestamp
  return ageMs <= ageMsMax && -ageMs <= CLOCK_SKEW_MS_MAX
}
