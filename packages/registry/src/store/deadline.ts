import type { Clock } from '@samsa/base'

/** Settles as `work` does or, after `waitMs`, as `onTimeout` does. The work continues. */
export function waitAtMost<Value>(
  clock: Clock,
  waitMs: number,
  work: Promise<Value>,
  onTimeout: () => Value,
): Promise<Value> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(Math.max(0, Math.ceil(waitMs)), () =>
      resolve(new Promise<Value>((settle) => settle(onTimeout()))),
    )
    work.finally(() => timer.cancel()).then(resolve, reject)
  })
}
