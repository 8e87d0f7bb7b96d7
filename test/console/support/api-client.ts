import type { Contract } from '@samsa/console'

export interface ApiResponse {
  readonly status: number
  readonly text: string
}

/** Calls a console's operations as its page does, without a browser. */
export class ApiClient {
  readonly #url: string
  #cookie = ''

  constructor(url: string) {
    this.#url = url
  }

  static async logIn(url: string, name: string, password: string): Promise<ApiClient> {
    const client = new ApiClient(url)
    const response = await client.#post('session.logIn', { name, password })
    if (!response.ok) throw new Error(`${name} cannot log in: ${await response.text()}`)
    client.#cookie = response.headers.get('set-cookie')!.split(';')[0]!
    return client
  }

  /** Returns any response. A live stream has no end, so it is left after its first event. */
  async send(name: string, input: unknown): Promise<ApiResponse> {
    const response = await this.#post(name, input)
    let text = ''
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      text += chunk
      if ((input as { order?: string }).order === 'live' && text.includes('data:')) break
    }
    return { status: response.status, text }
  }

  /** Returns an operation's output, or a stream's last event. Throws with the status and the problem if it fails. */
  async call<Name extends keyof Contract>(
    name: Name,
    input: Contract[Name]['input'],
  ): Promise<Contract[Name]['output']> {
    const { status, text } = await this.send(name, input)
    if (status !== 200 || text.includes('\nevent: problem\n'))
      throw new Error(`${name}: ${status} ${text}`)
    const events = text.split('\n\n').filter((event) => event.startsWith('data: '))
    return JSON.parse(events.at(-1)?.slice('data: '.length) ?? text) as Contract[Name]['output']
  }

  #post(name: string, input: unknown): Promise<Response> {
    return fetch(`${this.#url}/api/${name}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', cookie: this.#cookie },
      body: JSON.stringify(input),
    })
  }
}
