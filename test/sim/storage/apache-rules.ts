import type { Damage } from './damage.ts'
import type { Start } from './samples.ts'

interface Rule {
  readonly region: RegExp
  /** Whether Kafka accepts this corruption after a clean shutdown or after an unclean one; both by default. */
  readonly start?: RegExp
  readonly why: string
}

/** Corruption that Apache Kafka 4.3.1 also accepts, because none of its checks detects it. */
const rules: readonly Rule[] = [
  {
    region: /^\.log: (base offset|leader epoch)$/,
    why: 'the CRC covers neither the base offset nor the leader epoch of a batch',
  },
  {
    region: /^\.log: /,
    start: /^clean$/,
    why: 'a clean start reads no batches, and consumers check the CRC',
  },
  {
    region: /^\.log: /,
    start: /^unclean$/,
    why: 'nothing below the recovery point is read at startup, and consumers check the CRC',
  },
  {
    region: /^(leader-epoch|log-start-offset|recovery-point-offset)-checkpoint: /,
    why: 'a well-formed checkpoint is trusted',
  },
  {
    region: /^\.txnindex: /,
    why: 'a plausible index entry is trusted',
  },
  { region: /^partition\.metadata: /, why: 'a well-formed topic ID is trusted' },
]

export function apacheRule({ region }: Damage, start: Start): string | undefined {
  return rules.find((rule) => rule.region.test(region) && (rule.start ?? /./).test(start))?.why
}
