import type { Browser } from 'playwright-core'
import { startKafka } from 'samsa/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { launchBrowser, Tab } from './support/browser.ts'

let browser: Browser
beforeAll(async () => void (browser = await launchBrowser()))
afterAll(() => browser.close())

test('the list of topics keeps its search and order in the URL, and reports a broker that is down', async () => {
  const topics = { orders: 3, payments: 1, customers: { configs: { 'cleanup.policy': 'compact' } } }
  await using kafka = await startKafka({ storage: 'memory', topics, with: ['console'] })
  await kafka.produce('orders', ['a', 'b', 'c'])
  await kafka.produce('customers', { key: 'ada', value: 'a' })
  await using tab = await Tab.open(browser, `${kafka.urlOf('console')}/topics`)
  const { page } = tab
  const readCounts = async () =>
    (await tab.readTable('Topics')).map((cells) => [cells[0], cells[5]])

  await expect.poll(readCounts).toEqual([
    ['customersCompacted', '1'],
    ['orders', '3'],
    ['payments', '0'],
  ])
  await tab.check('topics')

  await page.getByRole('button', { name: 'Records' }).click()
  await page.keyboard.press('/')
  await page.keyboard.type('ERS')
  const sorted = [
    ['orders', '3'],
    ['customersCompacted', '1'],
  ]
  await expect.poll(readCounts).toEqual(sorted)
  await page.reload()
  await expect.poll(readCounts).toEqual(sorted)

  await page.keyboard.press('Control+k')
  await page.getByRole('option', { name: 'Topics' }).waitFor()
  await tab.check('go-to')
  await page.keyboard.type('c')
  await page.getByRole('option', { name: 'customers' }).waitFor()
  expect(await page.getByRole('option').first().textContent()).toMatch(/^c/i)
  await page.keyboard.type('ustomer-7')
  await page.getByRole('option', { name: 'Search customers for “customer-7”' }).waitFor()
  await page.keyboard.press('Escape')

  tab.allowErrors(/503/)
  await kafka.nodes[0]!.stop()
  await page.getByText('This data is out of date.').waitFor()
  await page.reload()
  await page.getByRole('alert').getByText(`Kafka at ${kafka.brokers[0]}`).waitFor()
  await tab.check('broker-down')
})
