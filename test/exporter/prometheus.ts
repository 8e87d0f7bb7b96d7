import { type Peer, startPeer } from '../peers/start-peer.ts'

export interface Sample {
  readonly metric: Readonly<Record<string, string>>
  readonly value: readonly [atSeconds: number, value: string]
}

/** A real Prometheus, which scrapes every second. */
export class Prometheus implements AsyncDisposable {
  readonly #peer: Peer<'prometheus'>

  private constructor(peer: Peer<'prometheus'>) {
    this.#peer = peer
  }

  static async start(scrapeConfigs: readonly object[]): Promise<Prometheus> {
    return new Prometheus(await startPeer('prometheus', { scrapeConfigs }))
  }

  /** Rejects if Prometheus cannot evaluate the expression. */
  async query(expression: string): Promise<readonly Sample[]> {
    const response = await fetch(
      `${this.#peer.url}/api/v1/query?query=${encodeURIComponent(expression)}`,
    )
    const { data, error } = (await response.json()) as {
      data?: { result: Sample[] }
      error?: string
    }
    if (data === undefined) throw new Error(`${expression}: ${error}`)
    return data.result
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#peer.remove()
  }
}
