import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { SeededRandom } from '@samsa/testkit/seeded-random'

const FILE_BYTES = 4e6
const LINES_MAX = 20_000

const words =
  `order customer shipped pending address invoice total amount currency euro dollar street city country item
  quantity price warehouse returned delivered carrier note gift express standard discount voucher basket session device
  mobile desktop browser click view search`.split(/\s+/)

/** Returns the path of a file whose lines have exactly `bytes` bytes, and compress as JSON events do. */
export function writePayloadFile(directory: string, bytes: number): string {
  const path = join(directory, `payload-${bytes}`)
  if (existsSync(path)) return path
  const random = new SeededRandom(bytes)
  const word = (): string => words[random.integer(words.length)]!
  const lines = Array.from({ length: Math.min(LINES_MAX, FILE_BYTES / bytes) }, () => {
    const id = Buffer.from(random.bytes(8)).toString('hex')
    let line = `{"id":"${id}","at":${1.7e12 + random.integer(1e9)},"user":${random.integer(1e6)}`
    while (line.length < bytes) {
      const value =
        random.integer(3) > 0 ? `"${word()} ${random.integer(10_000)}"` : random.integer(1e9)
      line += `,"${word()}":${value}`
    }
    return `${line.slice(0, bytes - 1)}}\n`
  })
  writeFileSync(path, lines.join(''))
  return path
}
