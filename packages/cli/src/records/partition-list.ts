import type { Option, OptionSpec } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'

/** A repeatable option for partition numbers, such as `0` or `0,2`. Its value is empty if it is not given. */
export function partitionList(spec: OptionSpec): Option<readonly number[]> {
  return {
    ...spec,
    kind: 'many',
    read: (texts, label) => [
      ...new Set(
        texts.flatMap((text) =>
          text.split(',').map((number) => {
            if (/^\d{1,9}$/.test(number)) return Number(number)
            throw new UsageError(
              `${label} expects partition numbers such as 0 or 0,2, got "${text}".`,
            )
          }),
        ),
      ),
    ],
  }
}
