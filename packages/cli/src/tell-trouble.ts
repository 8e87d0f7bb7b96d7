import type { Stall } from '@samsa/client'

/** Shorter stalls, such as a busy broker or a leader election, are normal and not reported. */
const PATIENCE_MS = 3000
/** An unchanged stall is reported again after this long. */
const REPEAT_MS = 10_000
const ADVERTISED =
  ' The cluster advertises this address (advertised.listeners), but it is unreachable from this machine.'

/** Creates a callback that reports a stalled client operation once, and then periodically while it lasts. */
export function troubleTeller(tell: (line: string) => void): (trouble: Stall) => void {
  let told = ''
  let toldForMs = 0
  return (trouble) => {
    const { operation, error, forMs } = trouble
    if (error?.code !== 'CLIENT_DISCONNECTED' && forMs < PATIENCE_MS) return
    const reason = reasonOf(trouble)
    const isKnown = reason === told && forMs > toldForMs
    if (isKnown && forMs - toldForMs < REPEAT_MS) return
    told = reason
    toldForMs = forMs
    const what = reason.startsWith(operation) ? reason : `${operation}: ${reason}`
    // The bootstrap broker has responded, so these errors mean that another broker advertises an unreachable
    // address.
    const isElsewhere = /ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH/.test(reason)
    const seconds = Math.round(forMs / 1000)
    tell(`${what}${isElsewhere ? ADVERTISED : ''} Still retrying after ${seconds} s.`)
  }
}

/** Describes a stall in one sentence that includes the broker's address. */
export function reasonOf({ error, brokers }: Stall): string {
  return error?.message ?? `no response from ${brokers.join(', ')}.`
}
