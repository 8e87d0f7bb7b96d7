/** `pnpm console:screenshot`: shows pages of the console from the sources, with the data of a running cluster. */
import { parseArgs } from 'node:util'
import { launchBrowser, Tab } from './support/browser.ts'
import { startConsole } from './support/start-console.ts'

const USAGE =
  'usage: pnpm console:screenshot [-b HOST:PORT] [-o KEY=VALUE]… [--click SELECTOR]… [--wait-ms N] DIRECTORY PATH…'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    'bootstrap-server': { type: 'string', short: 'b', default: 'localhost:9092' },
    override: { type: 'string', short: 'o', multiple: true, default: [] },
    click: { type: 'string', multiple: true, default: [] },
    'wait-ms': { type: 'string', default: '500' },
  },
})
const [directory, ...paths] = positionals
if (directory === undefined || paths.length === 0) throw new Error(USAGE)

const configs = Object.fromEntries(
  values.override.map((each) => each.split(/=(.*)/s, 2) as [string, string]),
)
await using service = await startConsole([values['bootstrap-server']], configs)
await using browser = await launchBrowser()
for (const path of paths) {
  await using tab = await Tab.open(browser, service.url + path)
  await tab.page.locator('main:has(h1, h2):not(:has(.loading))').waitFor()
  for (const selector of values.click) await tab.page.locator(selector).first().click()
  // Charts need time to collect samples.
  await tab.page.waitForTimeout(Number(values['wait-ms']))
  await tab.saveScreenshots(directory, path.slice(1).replaceAll(/\W+/g, '-') || 'start')
}
