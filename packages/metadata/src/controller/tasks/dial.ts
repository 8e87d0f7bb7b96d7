import { type Address, type Clock, type Net, type NetError } from '@samsa/base'

/** `refused`: the host is up but no process listens on the port. `unknown`: the attempt was inconclusive. */
export type DialResult = 'reached' | 'refused' | 'unknown'

export type Dial = (address: Address) => Promise<DialResult>

/** If a connection attempt takes longer than this, it is unknown whether the broker is running. */
const CONNECT_TIMEOUT_MS = 1000

/** Creates a probe that opens a connection and closes it immediately. */
export function createDial(net: Pick<Net, 'connect'>, clock: Clock): Dial {
  return (address) =>
    new Promise((resolve) => {
      const socket = net.connect(address)
      const timer = clock.setTimer(CONNECT_TIMEOUT_MS, () => socket.destroy())
      let result: DialResult = 'unknown'
      socket.start({
        onConnect() {
          result = 'reached'
          socket.destroy()
        },
        onData: () => {},
        onEnd: () => {},
        onClose(error: NetError | null) {
          timer.cancel()
          resolve(error?.code === 'NET_REFUSED' ? 'refused' : result)
        },
      })
    })
}
