const { startKafka } = require('samsa/testing')
const { startBilling } = require('../src/billing.js')

let kafka
let billing

beforeAll(async () => {
  kafka = await startKafka({ topics: { orders: 3, invoices: 1 } })
  billing = await startBilling(kafka.brokers)
})

afterAll(async () => {
  await billing?.stop()
  await kafka?.stop()
})

test('each order gets an invoice', async () => {
  await kafka.produce('orders', JSON.stringify({ id: 'a', amount: 10 }))
  const [invoice] = await kafka.read('invoices', { count: 1 })
  expect(JSON.parse(invoice.value)).toStrictEqual({ order: 'a', total: 12 })
})

test('billing consumes all orders', async () => {
  await kafka.produce('orders', [
    { key: 'x', value: JSON.stringify({ id: 'b', amount: 5 }) },
    { key: 'y', value: JSON.stringify({ id: 'c', amount: 6 }) },
  ])
  await kafka.waitForNoLag('billing')
  expect(await kafka.read('invoices')).toHaveLength(3)
})
