export interface Difference {
  readonly command: RegExp
  /** Its row in docs/differences.md, in short. */
  readonly why: string
  /** What each cluster has to print in place of the other's words. */
  readonly apache: RegExp
  readonly samsa: RegExp
  /** Apache Kafka does it, and Samsa refuses. */
  readonly isRefusedBySamsa?: true
}

export const differences: readonly Difference[] = [
  {
    command: /upgrade (--release-version 4\.|--feature group\.version=1)/,
    why: 'Samsa has no level of group.version',
    apache: /group.version can be upgraded to 1/,
    samsa: /for feature \w+\.version\. Local controller \d does not support this feature/,
    isRefusedBySamsa: true,
  },
  {
    command: /upgrade --dry-run --feature kraft\.version=1/,
    why: 'kraft.version 1 needs registered controllers',
    apache: /can be upgraded/,
    samsa: /requires metadata.version 15/,
    isRefusedBySamsa: true,
  },
  ...['UnsupportedVersion', 'Timeout', 'DuplicateVoter', 'VoterNotFound'].map((error) => ({
    command: /(add|remove)-controller/,
    why: 'the same error, in words that say what to do',
    apache: new RegExp(`errors\\.${error}Exception`),
    samsa: new RegExp(`errors\\.${error}Exception`),
  })),
]
