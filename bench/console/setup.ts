import type { Admin, Producer, ProducerOptions } from '@samsa/client'
import type { launchBrowser } from '@samsa/test/console-browser'
import type { Row, Target } from '../connect/rows.ts'
import { progress } from '../progress.ts'

export interface ConsoleSetup {
  readonly plan: Readonly<Record<'megabytes' | 'rounds' | 'seconds', number>>
  readonly url: string
  /** The console's process. */
  readonly pid: number
  readonly options: ProducerOptions
  readonly admin: Admin
  readonly producer: Producer
  readonly browser: Awaited<ReturnType<typeof launchBrowser>>
}

export function formatFigure(name: string, value: number, target?: Target): Row {
  const figure = value.toLocaleString('en-US', { maximumFractionDigits: value < 100 ? 1 : 0 })
  progress(`${name}: ${figure}`)
  if (target === undefined) return [name, figure, '']
  const [sign, bound] = target
  const isMet = sign === '≥' ? value >= bound : value <= bound
  return [name, figure, `${sign} ${bound} ${isMet ? 'met' : 'missed'}`]
}

/** Returns records with a key, and an order as a JSON value of this size. */
export function createOrders(
  topic: string,
  count: number,
  sizeBytes: number,
): { topic: string; key: Buffer; value: Buffer }[] {
  return Array.from({ length: count }, (_, index) => {
    const user = { id: (index * 7919) % 50_000, name: `user${index % 977}` }
    const order = { id: 1_000_000 + index, items: [] as object[], user, status: 'paid', note: '' }
    while (JSON.stringify(order).length < sizeBytes - 100) {
      const number = (index + 31 * order.items.length) % 9973
      const title = 'Blue cotton shirt, size M'
      order.items.push({
        sku: `sku-${number}`,
        title,
        quantity: 1 + (number % 5),
        price: number / 100,
      })
    }
    order.note = ''.padEnd(sizeBytes - JSON.stringify(order).length, 'leave it at the door ')
    return { topic, key: Buffer.from(`order-${index}`), value: Buffer.from(JSON.stringify(order)) }
  })
}
