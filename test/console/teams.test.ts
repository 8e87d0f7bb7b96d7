import type { Browser } from 'playwright-core'
import { startKafka } from 'samsa/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { ApiClient } from './support/api-client.ts'
import { launchBrowser, Tab } from './support/browser.ts'
import { type LoginProvider, startLoginProvider } from './support/login-provider.ts'
import { startConsole } from './support/start-console.ts'

let browser: Browser
beforeAll(async () => void (browser = await launchBrowser()))
afterAll(() => browser.close())

function startOAuthBroker({ caFile, issuer }: LoginProvider, audience: string) {
  return startKafka({
    // A broker in memory cannot read the CA's file.
    storage: 'disk',
    topics: { salaries: 1 },
    users: { admin: 'secret' },
    acls: true,
    configs: {
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
      'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config': `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ssl.truststore.type="PEM" ssl.truststore.location="${caFile}";`,
      'sasl.oauthbearer.jwks.endpoint.url': `${issuer}/jwks`,
      'samsa.oauthbearer.allowed.urls': `${issuer}/jwks`,
      'sasl.oauthbearer.expected.issuer': issuer,
      'sasl.oauthbearer.expected.audience': audience,
      'sasl.oauthbearer.clock.skew.seconds': 1,
      'connections.max.reauth.ms': 60_000,
    },
  })
}

test('single sign-on returns to the page, outlasts its tokens, obeys ACLs and explains failures', async () => {
  using provider = await startLoginProvider()
  const { caFile, counts, issuer } = provider
  await using kafka = await startOAuthBroker(provider, 'urn:kafka')
  const ids = ['main', 'audience', 'opaque', 'secret', 'ca']
  await using service = await startConsole([], {
    'samsa.console.base.path': '/tools',
    'samsa.console.login.mechanisms': 'OAUTHBEARER',
    'samsa.console.oidc.issuer': issuer,
    'samsa.console.oidc.client.id': 'console',
    'samsa.console.oidc.client.secret': 'secret',
    'samsa.console.oidc.parameters': 'resource=urn:kafka',
    'samsa.console.oidc.ca.location': caFile,
    ...Object.fromEntries(
      ids.map((id) => [`clusters.${id}.kafka.bootstrap.servers`, kafka.brokers.join()]),
    ),
    'clusters.audience.samsa.console.oidc.parameters': 'resource=urn:other',
    'clusters.opaque.samsa.console.oidc.parameters': '',
    'clusters.secret.samsa.console.oidc.client.secret': 'wrong',
    'clusters.ca.samsa.console.oidc.ca.location': '',
  })
  const urlOf = (id: string, path = ''): string => `${service.url}/clusters/${id}${path}`
  const wanted = urlOf('main', '/topics/salaries?partition=0')
  await using tab = await Tab.open(browser, wanted, { ignoreHTTPSErrors: true })
  const { page } = tab
  tab.allowErrors(/40[013]|503/)
  const button = page.getByRole('button', { name: 'Log in with single sign-on' })
  const logIn = async (account: string): Promise<void> => {
    await button.click()
    await page.getByLabel('Account').fill(account)
    await page.keyboard.press('Enter')
  }

  await button.click()
  await page.getByText('HTTP 503. Check that it is running').waitFor()
  provider.open(ids.map((id) => urlOf(id, '/login/callback')))
  await logIn('admin')
  await page.getByRole('heading', { name: 'salaries' }).waitFor()
  expect(page.url()).toBe(wanted)

  await page.getByRole('button', { name: 'Live tail' }).click()
  await expect.poll(() => counts.refreshes, { timeout: 30_000 }).toBeGreaterThan(2)
  await kafka.produce('salaries', ['after the first token'])
  await page.getByText('after the first token').waitFor()

  await page.getByRole('button', { name: 'Log out' }).click()
  await expect.poll(() => counts.revocations, { timeout: 30_000 }).toBe(1)
  await logIn('guest')
  await page.getByText('not authorized').first().waitFor()

  await page.goto(urlOf('ca', '/login/callback?code=a&state=b'))
  await page.getByText('This login began in another tab').waitFor()
  for (const [id, advice] of Object.entries({
    ca: 'set samsa.console.oidc.ca.location',
    secret: 'samsa.console.oidc.client.secret',
    opaque: 'access token is opaque, and Kafka has rejected its ID token',
    audience: 'audience ("urn:other")',
  })) {
    await page.goto(urlOf(id))
    await button.click()
    await page.getByText(advice).waitFor()
  }
  await tab.check('single-sign-on')
})

test('single sign-on with opaque access tokens outlasts its first ID token', async () => {
  using provider = await startLoginProvider()
  await using kafka = await startOAuthBroker(provider, 'console')
  await using service = await startConsole(kafka.brokers, {
    'samsa.console.login.mechanisms': 'OAUTHBEARER',
    'samsa.console.oidc.issuer': provider.issuer,
    'samsa.console.oidc.client.id': 'console',
    'samsa.console.oidc.client.secret': 'secret',
    'samsa.console.oidc.ca.location': provider.caFile,
  })
  provider.open([`${service.url}/login/callback`])
  await using tab = await Tab.open(browser, `${service.url}/topics/salaries`, {
    ignoreHTTPSErrors: true,
  })
  const { page } = tab
  await page.getByRole('button', { name: 'Log in with single sign-on' }).click()
  await page.getByLabel('Account').fill('admin')
  await page.keyboard.press('Enter')
  await page.getByRole('button', { name: 'Live tail' }).click()
  await expect.poll(() => provider.counts.refreshes, { timeout: 30_000 }).toBeGreaterThan(3)
  await kafka.produce('salaries', ['after the first token'])
  await page.getByText('after the first token').waitFor()
})

test('each cluster has its own URL, session, settings and failures', async () => {
  await using staging = await startKafka({ storage: 'memory', topics: { drafts: 1 } })
  await using shop = await startKafka({
    storage: 'memory',
    topics: { orders: 1 },
    users: { ada: 'secret' },
  })
  await using service = await startConsole([], {
    'samsa.console.login.mechanisms': 'PLAIN',
    'clusters.shop.kafka.bootstrap.servers': shop.brokers.join(),
    'clusters.shop.samsa.console.cluster.production': 'true',
    'clusters.twin.kafka.bootstrap.servers': shop.brokers.join(),
    'clusters.staging.kafka.bootstrap.servers': staging.brokers.join(),
    'clusters.staging.samsa.console.login.mechanisms': '',
    'clusters.staging.samsa.console.read.only': 'true',
  })
  await using tab = await Tab.open(browser, `${service.url}/topics`)
  const { page } = tab
  const switcher = page.getByLabel('Cluster', { exact: true })
  const logIn = async (id: string): Promise<void> => {
    await page.getByRole('heading', { name: `Log in to ${id}` }).waitFor()
    await page.getByLabel('User name').fill('ada')
    await page.getByLabel('Password').fill('secret')
    await page.keyboard.press('Enter')
    await page.getByRole('link', { name: 'orders' }).waitFor()
  }
  await logIn('shop')
  expect(page.url()).toBe(`${service.url}/clusters/shop/topics`)
  await tab.check('production')
  await page.getByRole('button', { name: 'Create topic' }).click()
  await page.getByRole('dialog').getByLabel('Name').first().fill('new')
  await page.getByText('On the cluster shop Production').waitFor()
  await page.getByText(`-b ${shop.brokers.join()} --command-config shop.properties`).waitFor()
  await tab.check('production-dialog')
  await page.keyboard.press('Escape')

  const [cookie] = await page.context().cookies()
  const listTopics = (id: string) =>
    fetch(`${service.url}/clusters/${id}/api/topics.list`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', cookie: `${cookie!.name}=${cookie!.value}` },
      body: '{}',
    })
  expect((await listTopics('twin')).status).toBe(401)

  await switcher.selectOption('staging')
  await page.getByRole('link', { name: 'drafts' }).waitFor()
  await page.getByText('Read-only').waitFor()
  await switcher.selectOption('twin')
  await logIn('twin')
  const address = staging.brokers.join()
  await staging.stop()
  await expect(
    new ApiClient(`${service.url}/clusters/staging`).call('topics.list', {}),
  ).rejects.toThrow(`Kafka at ${address} failed`)
  expect((await listTopics('shop')).status).toBe(200)

  await page.getByRole('button', { name: 'Log out' }).click()
  await page.getByLabel('Password').waitFor()
  expect((await listTopics('shop')).status).toBe(401)
})
