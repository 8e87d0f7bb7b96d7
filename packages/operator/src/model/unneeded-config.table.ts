/** Broker configs that Samsa ignores without a loss for the user, because they tune or configure parts of Apache Kafka's implementation. */
const UNNEEDED: readonly RegExp[] = [
  /^zookeeper\./,
  /^(inter\.broker\.protocol|log\.message\.format)\.version$/,
  /\.threads$/,
  /^queued\.max\.requests$/,
  /\.purgatory\.purge\.interval\.requests$/,
  /^(replica\.)?socket\.receive\.buffer\.bytes$/,
  /^group\.coordinator\.(append\.linger\.ms|cached\.buffer\.max\.bytes)$/,
  /^controller\.(performance\.|socket\.timeout\.ms$)/,
  /replication\.quota\.window\./,
  /^metrics\.(num\.samples|recording\.level|sample\.window\.ms)$/,
  /^(cruise\.control\.metrics|prometheus\.metrics\.reporter)\./,
  // Any class other than Kafka's own and Strimzi's OAuth builder, which gives the same names, is rejected.
  /^principal\.builder\.class$/,
  /^ssl\.secure\.random\.implementation$/,
]

/** Only meaningful for a key that has no effect. */
export function isUnneededKey(key: string): boolean {
  return UNNEEDED.some((pattern) => pattern.test(key))
}
