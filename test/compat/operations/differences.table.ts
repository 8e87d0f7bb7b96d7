export interface Difference {
  readonly command: RegExp
  /** Why Samsa differs from Apache Kafka: a short version of the explanation in docs/differences.md. */
  readonly reason: string
  /** The output expected from Apache Kafka and from Samsa, for a command where they differ on purpose. */
  readonly apache: RegExp
  readonly samsa: RegExp
  /** True if the command succeeds on Apache Kafka but fails on Samsa. */
  readonly isRejectedBySamsa?: true
}

export const differences: readonly Difference[] = [
  {
    command: /upgrade --dry-run --feature kraft\.version=1/,
    reason: 'kraft.version 1 needs registered controllers',
    apache: /can be upgraded/,
    samsa: /requires metadata.version 15/,
    isRejectedBySamsa: true,
  },
  ...['UnsupportedVersion', 'Timeout', 'DuplicateVoter', 'VoterNotFound'].map((error) => ({
    command: /(add|remove)-controller/,
    reason: 'the same error, with a message that says what to do',
    apache: new RegExp(`errors\\.${error}Exception`),
    samsa: new RegExp(`errors\\.${error}Exception`),
  })),
]
