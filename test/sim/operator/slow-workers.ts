import { type Clock, sleep } from '@samsa/base'
import { FakeWorkers, type SendHttp } from '@samsa/operator/test-support'

const VALIDATION_MS = 15_000

/** Connect's REST API, which rejects a config with `database: wrong` at once, and one with `database: silent` late. */
export class SlowWorkers {
  readonly connectors: FakeWorkers['connectors']
  readonly send: SendHttp

  constructor(clock: Clock) {
    const workers = new FakeWorkers()
    this.connectors = workers.connectors
    this.send = async (method, url, body) => {
      const database = /"database":"(wrong|silent)"/.exec(body ?? '')?.[1]
      if (database === undefined) return workers.send(method, url, body)
      if (database === 'silent') await sleep(clock, VALIDATION_MS)
      return { status: 400, text: '{"message":"Cannot connect to the database."}' }
    }
  }
}
