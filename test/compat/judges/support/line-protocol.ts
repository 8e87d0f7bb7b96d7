import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'

/**
 * What every judge understands, whatever its language:
 *
 *     judge create  BOOTSTRAP TOPIC                    with two partitions, by its admin client
 *     judge produce BOOTSTRAP TOPIC CODEC FROM COUNT   records FROM … FROM+COUNT−1, then {"done":true}
 *     judge member  BOOTSTRAP TOPIC[,TOPIC…] GROUP     joins, commits each record, prints JSON lines,
 *                                                      and leaves when a line comes on its stdin
 *
 * A member prints `{"assigned":[0,1]}` for each assignment and one line for each record, after its
 * commit; last `{"stopped":true}`. A judge that fails prints its client's error and exits with another code than 0.
 *
 * Settings follow as `key=value`: the client's own properties for Java and librdkafka, else the fields of `Access`.
 */
export interface JudgeArguments {
  readonly command: string
  readonly bootstrap: string
  readonly topic: string
  readonly codec: string
  readonly from: number
  readonly count: number
  readonly group: string
}

export function judgeArguments(): JudgeArguments {
  const [command = '', bootstrap = '', topic = '', third = '', from, count] = process.argv.slice(2)
  return {
    command,
    bootstrap,
    topic,
    codec: third,
    group: third,
    from: Number(from),
    count: Number(count),
  }
}

/** How a client gets into a listener with TLS. */
export interface Access {
  /** PEM file of the authority to trust. */
  readonly authority: string
  /** PEM file with the client's key and certificate. */
  readonly identity?: string
  /** For SCRAM-SHA-512. */
  readonly username?: string
  readonly password?: string
}

function setting(key: keyof Access): string | undefined {
  return process.argv.find((word) => word.startsWith(`${key}=`))?.slice(key.length + 1)
}

export function tlsOptions(): { ca: Buffer; key?: Buffer; cert?: Buffer } | undefined {
  const [ca, identity] = [setting('authority'), setting('identity')].map((file) =>
    file === undefined ? undefined : readFileSync(file),
  )
  return ca && { ca, ...(identity && { key: identity, cert: identity }) }
}

export function loginOptions(): { username: string; password: string } | undefined {
  const username = setting('username')
  return username === undefined ? undefined : { username, password: setting('password') ?? '' }
}

export function emit(line: Readonly<Record<string, unknown>>): void {
  process.stdout.write(`${JSON.stringify(line)}\n`)
}

/** Leaves the group in an orderly way once the first line comes in, then ends the process. */
export function onStop(leave: () => Promise<void>): void {
  createInterface({ input: process.stdin }).once('line', () => {
    void leave().then(() => {
      emit({ stopped: true })
      process.exit(0)
    })
  })
}

export const keyOf = (index: number): string => `k${index}`
/** Long and regular enough that every codec has something to do. */
export const valueOf = (index: number): string => `v${index}-${'samsa '.repeat(30)}`
export const headerOf = (index: number): string => `h${index}`
