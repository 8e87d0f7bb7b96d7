import { type Address, type Clock, type Net, type NetError } from '@samsa/base'

/** `refused`: the host is up but no process listens on the port. `unknown`: the attempt was inconclusive. */
export type DialAnswer = 'reached' | 'refused' | 'unknown'

export type Dial = (address: Address) => Promise<DialAnswer>

/** A connection attempt that takes longer than this is inconclusive. */
const ANSWER_MS_MAX = 1000

/** Creates a probe that opens a connection and closes it immediately. */
export function dialThrough(net: Pick<Net, 'connect'>, clock: Clock): Dial {
  return (address) =>
    new Promise((resolve) => {
      const socket = net.connect(address)
      const timer = clock.setTimer(ANSWER_MS_MAX, () => socket.destroy())
      let answer: DialAnswer = 'unknown'
      socket.start({
        onConnect() {
          answer = 'reached'
          socket.destroy()
        },
        onData: () => {},
        onEnd: () => {},
        onClose(error: NetError | null) {
          timer.cancel()
          resolve(error?.code === 'NET_REFUSED' ? 'refused' : answer)
        },
      })
    })
}
